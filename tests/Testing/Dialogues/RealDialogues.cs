using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Starts all dialogues with the real library at once, because they mostly wait.</summary>
public sealed class RealDialogues : IDisposable
{
    private readonly Dictionary<string, Task<List<string>>> _runs = DialogueTests.All.Keys.ToDictionary(
        static name => name, static name => DialogueRuns.Real(DialogueTests.LinesOf(name)));

    public Task<List<string>> Of(string name) => _runs[name];

    public void Dispose() => Task.WaitAny(Task.WhenAll(_runs.Values));
}
