namespace Testbed.Sim.Faults;

/// <summary>Decides how one active fault affects a disk operation.</summary>
internal delegate DiskFault DiskTrouble(in DiskRequest request);
