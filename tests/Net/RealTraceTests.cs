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
