using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>The workload of a <see cref="HoarderPlan"/>. An oracle judges it inside the broker.</summary>
internal sealed class HoarderProgram(IShard shard, ExpectedState expected) : IConnectionHost, IConnectionSink
{
    private const long HoldMs = 300;

    private readonly List<IConnection> _held = [];
    private bool _isHolding;

    public async EngineTask Run(HoarderPlan plan, IReadOnlyList<int> brokers)
    {
        var random = shard.Random("workload");
        while (expected.IsWorkTime)
        {
            var host = SimNode.HostOf(new NodeId(brokers[random.Below(brokers.Count)]));
            _isHolding = true;
            for (var i = 0; i < HoarderPlan.ConnectionsMax; i++)
            {
                shard.Network.Connect(new(host, NodeProperties.Port), this, 0, shard.Now.PlusMs(HoldMs));
            }
            await shard.Delay(HoldMs);
            _isHolding = false;
            _held.ForEach(static it => it.Close(CloseReason.Local));
            _held.Clear();
            await shard.Delay(random.Between(1, plan.PauseMsMax));
        }
    }

    public IConnectionSink OnOpened(IConnection connection, long token)
    {
        if (_isHolding)
        {
            _held.Add(connection);
        }
        else
        {
            connection.Close(CloseReason.Local);
        }
        return this;
    }

    public void OnConnectFailed(long token, CloseReason reason)
    {
    }

    public Memory<byte> ReceiveBuffer() => new byte[1];

    public void OnReceived(int count) => throw new InvariantException("a broker responds without a request");

    public void OnDrained()
    {
    }

    public void OnClosed(CloseReason reason)
    {
    }
}
