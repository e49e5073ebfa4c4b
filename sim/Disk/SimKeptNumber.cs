using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// A number stored in a disk's page cache. It survives a process crash, but not a power cut.
/// </summary>
internal sealed class SimKeptNumber(SimShard shard, SimDisk disk, string name) : IKeptNumber
{
    public long Before { get; } = disk.Kept.GetValueOrDefault(name, -1);

    public void Set(long number)
    {
        if (shard.IsAlive)
        {
            disk.Kept[name] = number;
        }
    }

    public void Forget()
    {
        if (shard.IsAlive)
        {
            disk.Kept.Remove(name);
        }
    }
}
