using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Checks promise F4: a fetch is rejected if it has a wrong leader epoch, or the id of a deleted topic whose
/// name was reused. This also holds in a fetch session that was valid when it was opened.
/// </summary>
internal sealed class StaleFetches(ClientContext client, string topic)
{
    private const int TimeoutMs = 5_000;
    private const short VersionMin = 13;    // the first with topic ids
    private const int BytesMax = 1 << 20;
    private const int EpochsAhead = 1_000;

    private readonly TopicPartition _partition = new(topic, 0);
    private readonly ClientFetchSession _session = new();
    private PartitionFetchSpec? _fetch;
    private NodeId _broker;

    /// <summary>
    /// Opens a fetch session and tries wrong leader epochs. The topic must have this id and contain records.
    /// </summary>
    public async EngineTask Begin(Uuid id)
    {
        if (client.Cluster.KnownLeader(_partition) is not { IsFound: true, Leader: var leader })
        {
            return;
        }
        _broker = leader.Node;
        var fetch = new PartitionFetchSpec(
            _partition, id, Offset.Zero, leader.Epoch, LeaderEpoch.None, Offset.None, BytesMax);
        if (ErrorIn(await Fetch(fetch, _session)) != ErrorCode.None)
        {
            return;    // the broker may not know this epoch yet, and would rightly accept the previous one
        }
        _fetch = fetch;
        foreach (var epoch in new[] { leader.Epoch.Value - 1, leader.Epoch.Value + EpochsAhead })
        {
            if (epoch >= 0)
            {
                var wrong = fetch with { LeaderEpoch = new LeaderEpoch(epoch) };
                Judge(await Fetch(
                    wrong, new ClientFetchSession()), $"leader epoch {epoch}, not {leader.Epoch},");
            }
        }
    }

    /// <summary>
    /// Fetches with the id given to <see cref="Begin"/>, after the topic has been recreated.
    /// </summary>
    public async EngineTask Check()
    {
        if (_fetch is not { } fetch)
        {
            return;
        }
        _fetch = null;
        for (var i = 0; i < 2; i++)    // in the old session, then in a new one if the old one was evicted
        {
            Judge(await Fetch(fetch, _session), $"id {fetch.TopicId} of a topic that was deleted");
        }
    }

    /// <summary>Fetches the partition. Returns null if no response arrives.</summary>
    private async EngineTask<FetchResponse?> Fetch(PartitionFetchSpec fetch, ClientFetchSession session)
    {
        var request = new FetchRequest { MaxBytes = BytesMax };
        session.Fill(request, [fetch]);
        var terms = new RequestOptions(TimeoutMs, VersionMin);
        var outcome = await client.Cluster.Send<FetchResponse>(_broker, request, terms);
        session.OnResponse(outcome.Response);
        return outcome.Response;
    }

    /// <summary>
    /// Returns the partition's error code; null if the response does not contain the partition.
    /// </summary>
    private static ErrorCode? ErrorIn(FetchResponse? response) =>
        response?.Responses is [{ Partitions: [var reply] }] ? reply.ErrorCode : null;

    private void Judge(FetchResponse? response, string asked)
    {
        if (response is not { ErrorCode: ErrorCode.None }
            || !client.Judges("F4", client.Expected.ExcuseFor(topic)))
        {
            return;
        }
        if (ErrorIn(response) is not (null or ErrorCode.None))
        {
            client.Shard.Trace.Mark("client.stale-fetch-refused");
        }
        else
        {
            client.Check(new BrokenPromise("F4", $"{_partition}: a fetch with {asked} was not rejected"));
        }
    }
}
