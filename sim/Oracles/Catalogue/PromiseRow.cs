namespace Testbed.Sim.Oracles;

/// <summary>An entry of the promise catalogue: a guarantee, its id, and the code that checks it.</summary>
/// <param name="Id">A stable id, which is either a letter for the area plus a number, or a word.</param>
/// <param name="Promise">The guarantee in one sentence.</param>
/// <param name="Watch">
/// How the guarantee is checked, which determines the meaning of <paramref name="By"/>.
/// </param>
/// <param name="By">Comma-separated names of the checking types or rules, or the missing feature.</param>
public sealed record PromiseRow(string Id, string Promise, WatchKind Watch, string By)
{
    internal static PromiseRow Oracle(string id, string promise, string types) =>
        new(id, promise, WatchKind.Oracle, types);

    internal static PromiseRow Clients(string id, string promise, string rules) =>
        new(id, promise, WatchKind.Clients, rules);

    internal static PromiseRow Tests(string id, string promise, string types) =>
        new(id, promise, WatchKind.Tests, types);

    internal static PromiseRow Waits(string id, string promise, string feature) =>
        new(id, promise, WatchKind.Feature, feature);
}
