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

    /// <summary>True if the effects of each fault must end soon.</summary>
    bool IsPaced => false;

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

/// <summary>Takes snapshots of the nodes' disks for new machines, which do not run yet.</summary>
/// <param name="originals">The ids of the nodes.</param>
/// <param name="hasOwnControllers">True if the settings name the copies of the controllers.</param>
internal delegate IMachineCopies MachineCopier(IReadOnlyList<int> originals, bool hasOwnControllers);

/// <summary>Machines with copies of the disks of nodes, as faults see them.</summary>
internal interface IMachineCopies
{
    /// <summary>True if all nodes of the cluster run, and nothing in the plan silences one.</summary>
    bool AreOriginalsHeard { get; }

    void Start();

    /// <summary>Ends the processes, if they were started.</summary>
    void Kill();
}
