using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>A replica learned that the metadata log is committed below <paramref name="End"/>.</summary>
public readonly record struct QuorumCommitted(Offset End) : ITraceEvent
{
    public string Name => "quorum-committed";

    public void Describe(ITraceFields fields) => fields.Add("end", End.Value);
}
