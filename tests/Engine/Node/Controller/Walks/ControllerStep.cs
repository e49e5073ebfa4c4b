namespace Testbed.Tests.Engine.Node;

/// <summary>The kind of a controller decision, as far as it affects which changes are allowed.</summary>
internal enum ControllerStep
{
    Other,
    AlterPartition,
    Reassignment,
    UncleanElection,
}
