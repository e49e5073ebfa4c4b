using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>A generated sequence of calls to one client, and of events around it.</summary>
/// <param name="Client">The interface of the client.</param>
/// <param name="Settings">The client's settings, and with the prefix "@" the behaviour of its
/// handlers.</param>
/// <param name="Steps">The calls and events.</param>
internal sealed record Script(Type Client, string[] Settings, IReadOnlyList<ScriptStep> Steps)
{
    /// <summary>The scripts that have one step or one setting less.</summary>
    public IEnumerable<Script> Smaller =>
    [
        .. Steps.Select((_, gone) => this with { Steps = [.. Steps.Where((_, index) => index != gone)] }),
        .. Settings.Select(gone => this with { Settings = [.. Settings.Where(one => one != gone)] }),
    ];

    public bool Calls(string member) => Steps.Any(step => step.Member?.Name == member);

    /// <summary>Runs each step when the caller asks for its line.</summary>
    public IEnumerable<string> Play(Talk talk, int pauseMs)
    {
        var scene = new Scene(talk, this, pauseMs);
        return Steps.TakeWhile(_ => !scene.IsStuck).Select(scene.Play);
    }
}

/// <summary>One call or event. A call names its member and its arguments.</summary>
internal sealed record ScriptStep(string Text, Func<Scene, object?> Run)
{
    public System.Reflection.MethodInfo? Member { get; init; }

    public object?[] Arguments { get; init; } = [];

    public static ScriptStep Of(string text, Action<Scene> run) => new(text, scene =>
    {
        run(scene);
        return null;
    });

    public override string ToString() => Text;
}
