using Testbed.Node.Coordinators;
using Testbed.Node.Requests.Admin;
using Testbed.Node.Requests.Bounds;

namespace Testbed.Node.Requests.Transactions;

/// <summary>Creates, starts and stops the parts of a broker that serve transactions.</summary>
internal sealed class TransactionServices
{
    private readonly TransactionCoordinator _coordinator;
    private readonly MarkerSender _markers;

    /// <summary>Creates the parts and registers their handlers.</summary>
    public TransactionServices(ServedApis served, AdminContext admin, GroupCoordinator groups)
    {
        var node = admin.Node;
        var ids = new ProducerIds(admin);
        var guards = new FirstWrites(node.Shard);
        var writer = new MarkerWriter(node, groups, guards);
        _markers = new MarkerSender(node, writer);
        _coordinator = new TransactionCoordinator(node, ids, _markers);
        var adding = new AddPartitionsHandler(node, _coordinator);
        Verifier = new WriteVerifier(node, adding, guards);
        node.Bounds.Coordinators = new CoordinatorRoom(node, groups, _coordinator);

        served.Add(new InitProducerIdHandler(node, ids, _coordinator));
        served.Add(adding);
        served.Add(new AddOffsetsHandler(node, _coordinator));
        served.Add(new TxnOffsetCommitHandler(node, groups, Verifier));
        served.Add(new EndTxnHandler(_coordinator));
        served.Add(new WriteTxnMarkersHandler(writer));
        served.Add(new DescribeTransactionsHandler(_coordinator));
        served.Add(new ListTransactionsHandler(node, _coordinator));
        served.Add(new DescribeProducersHandler(node));
    }

    public WriteVerifier Verifier { get; }

    public void Start() => _coordinator.Start();

    /// <summary>Stops all writes at shutdown, because the logs are about to be closed.</summary>
    public void Stop()
    {
        _coordinator.Stop();
        _markers.Stop();
        Verifier.Stop();
    }
}
