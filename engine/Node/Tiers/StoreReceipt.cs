using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Tiers;

/// <summary>
/// A file in each log directory, which says that the broker has seen the cluster's folder in its store.
/// Without it, an unmounted volume or a wrong URL would look like a store that was never used.
/// </summary>
internal sealed class StoreReceipt(TierContext context)
{
    public const string FileName = ".tiered-storage";

    private readonly HashSet<LogDirectory> _holders = [];

    private List<LogDirectory> Online => [.. context.Directories().Where(static it => !it.IsOffline)];

    /// <summary>Returns null if a disk has failed, so that the answer is unknown.</summary>
    public async EngineTask<bool?> Exists()
    {
        bool? exists = false;
        foreach (var directory in Online)
        {
            var (status, _) = await AtomicText.Read(directory.Disk, FileName);
            if (status == IoStatus.Ok)
            {
                return true;
            }
            exists = status == IoStatus.NotFound ? exists : null;
        }
        return exists;
    }

    /// <summary>Returns true if any directory has the file. The next call repeats failed writes.</summary>
    public async EngineTask<bool> Write()
    {
        var text = $"{context.Store.Name}\n";
        foreach (var directory in Online.Where(it => !_holders.Contains(it)))
        {
            if (!context.IsStopped
                && ((await AtomicText.Read(directory.Disk, FileName)).Status == IoStatus.Ok
                    || await AtomicText.Write(directory.Disk, FileName, text) == IoStatus.Ok))
            {
                _holders.Add(directory);
            }
        }
        return _holders.Count > 0;
    }
}
