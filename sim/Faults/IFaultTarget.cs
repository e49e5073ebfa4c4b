using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Faults;

/// <summary>
/// The cluster as faults see it. The cluster softens a fault that would lose more than its plan allows.
/// </summary>
internal interface IFaultTarget
{
    World World { get; }

    IEnumerable<int> NodeIds { get; }

    MetadataImage NewestMetadata { get; }

    DamageListener? Damaged { get; }

    IEnumerable<int> ClientsOf(string topic);

    IFaultMachine Machine(int node);

    bool MayFailDisk(SimNode machine);

    void Crash(SimNode machine, CrashKind kind, CrashDamage damage = CrashDamage.Drawn);

    void RestartMachine(SimNode machine);

    void KillAndLose(SimNode machine, SimDisk disk, Action<SimDisk> lose);

    void KillAndReplace(
        SimNode machine, SimDisk disk, TopicPartition partition, SortedDictionary<string, byte[]>? copy);
}

/// <summary>Learns of damage to a disk. The path names the file, if only one is hit.</summary>
internal delegate void DamageListener(SimDisk disk, DamageKind kind, string? path = null);

/// <summary>The supervisor of one node's process, as faults see it.</summary>
internal interface IFaultMachine
{
    int DiskTroubles { get; set; }

    void Change(ImmutableSortedDictionary<string, string> settings);

    void BeginStop();
}
