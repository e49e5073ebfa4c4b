namespace Testbed.Sim.Plans;

/// <summary>A client that keeps opening many idle connections to a broker, and closing them.</summary>
internal sealed record HoarderPlan : OperatorPlan
{
    internal const int ConnectionsMax = 250;
}
