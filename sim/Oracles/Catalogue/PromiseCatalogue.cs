using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Lists every promise (a guarantee with an id) and the code that checks it, including promises of features
/// that do not exist yet. Every id that an oracle reports must have a row here.
/// </summary>
public static class PromiseCatalogue
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        .. LogPromises.Rows, .. FetchPromises.Rows, .. TransactionPromises.Rows, .. ReplicationPromises.Rows,
        .. QuorumPromises.Rows, .. GroupPromises.Rows, .. RunPromises.Rows, .. ClientPromises.Rows,
    ];

    /// <summary>Null when no promise has this id.</summary>
    public static PromiseRow? Find(string id)
    {
        foreach (var row in Rows)
        {
            if (row.Id == id)
            {
                return row;
            }
        }
        return null;
    }
}
