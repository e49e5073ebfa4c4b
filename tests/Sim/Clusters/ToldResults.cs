using System.Collections.Generic;
using Testbed.Client;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Collects produce results in the order in which they are reported.</summary>
internal sealed class ToldResults : IProduceListener
{
    public List<ProduceResult> Results { get; } = [];

    public void OnProduced(long token, in ProduceResult result) => Results.Add(result);
}
