using System.Collections.Generic;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Describes what a request to a database server does, for the search and the story.</summary>
/// <param name="Target">Names the operation without its values, as "insert into orders".</param>
/// <param name="Words">Completes "just before billing ...", as in "inserted into orders".</param>
internal sealed record DataAccess(string Target, string Words)
{
    /// <summary>True if the request makes writes visible to other connections.</summary>
    public bool IsCommit { get; init; }

    /// <summary>True for a commit whose new rows have got their ids in earlier requests.</summary>
    public bool HasEarlierInserts { get; init; }

    /// <summary>The tables, or the patterns of keys, that the request reads.</summary>
    public IReadOnlyList<string> Reads { get; init; } = [];

    /// <summary>Those that it writes. For a commit, those that its transaction has written.</summary>
    public IReadOnlyList<string> Writes { get; init; } = [];

    /// <summary>The values that tell rows apart, such as parameters or whole keys.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>The values to show in the story. They may differ between repetitions of a run.</summary>
    public string Values { get; init; } = "";

    /// <summary>True if the request can have an effect although the fault "fail" hits it.</summary>
    public bool MayFailInPart { get; init; }

    /// <inheritdoc cref="ServiceCall.MayFail"/>
    public bool MayFail { get; init; } = true;
}
