using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Net;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>A listener chooses whether it gets the events that every append causes.</summary>
public sealed class RealTraceTests
{
    [Theory]
    [InlineData(true, "rare appended")]
    [InlineData(false, "rare")]
    public void Only_a_listener_that_wants_appends_gets_their_events(bool wantsAppends, string expected)
    {
        var listener = new NameListener(wantsAppends);
        var trace = new RealTrace { Listener = listener };
        trace.EmitIfListening(new Named("rare"));
        trace.EmitForAppend(new Named("appended"));
        Assert.Equal(expected, string.Join(' ', listener.Names));
    }

    [Fact]
    public void An_emitter_follows_a_change_of_the_listener()
    {
        var (first, second) = (new NameListener(true), new NameListener(true));
        var trace = new RealTrace();
        var emit = trace.EmitterOf<Named>();
        foreach (var (listener, name) in new[] { (null, "a"), (first, "b"), (second, "c"), (null, "d") })
        {
            trace.Listener = listener;
            emit(new Named(name));
        }
        Assert.Equal(["b"], first.Names);
        Assert.Equal(["c"], second.Names);
    }

    private readonly record struct Named(string Name) : ITraceEvent
    {
        public void Describe(ITraceFields fields)
        {
        }
    }

    private sealed record NameListener(bool WantsAppends) : ITraceListener
    {
        public List<string> Names { get; } = [];

        public void OnEvent<T>(in T happened)
            where T : struct, ITraceEvent => Names.Add(happened.Name);

        public void OnMark(string name) => Names.Add(name);
    }
}
