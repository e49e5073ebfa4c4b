namespace Testbed.Sim;

/// <summary>Injects faults into the operations of a simulated disk.</summary>
public interface IDiskFaults
{
    /// <summary>Called by the disk once per operation, when the operation starts.</summary>
    DiskFault Decide(in DiskRequest request);
}
