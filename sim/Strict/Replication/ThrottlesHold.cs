using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Sim.Runs;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a replica outside the ISR is not copied faster than the throttle of its leader or its own
/// allows (KIP-73). It covers topics that throttle all replicas, between two changes of the metadata.
/// </summary>
internal sealed class ThrottlesHold(Cluster cluster, Disturbances disturbances)
{
    public const string PromiseId = "I16";

    /// <summary>
    /// A broker may use the last second's allowance and the next half second's. The rest is slack.
    /// </summary>
    private const long BurstMs = 1_800;

    private readonly Dictionary<(NodeId Leader, NodeId Follower, string Side), Transfer> _transfers = [];

    public void OnResponse(ServedCall call, IResponse response)
    {
        if (response is FetchResponse { Responses.Count: > 0 } fetched && cluster.Has(call.Sender))
        {
            Charge(call, fetched, call.Server, "leader");
            Charge(call, fetched, cluster.Machine(call.Sender.Value), "follower");
        }
    }

    private void Charge(ServedCall call, FetchResponse fetched, BrokerMachine machine, string side)
    {
        if (machine.Running?.Metadata.Image is not { } image)
        {
            return;
        }
        var bytes = fetched.Responses.Sum(topic => ThrottledBytes(call, image, topic, side));
        if (bytes == 0
            || image.Configs(new ConfigResource(ConfigResourceType.Broker, $"{machine.Node.Id}"))
                .Find($"{side}.replication.throttled.rate") is not { } rate)
        {
            return;
        }
        var (key, now) = ((call.Node, call.Sender, side), cluster.World.Now);
        cluster.World.Trace.Mark(call.Node, "replica-throttled");
        if (!_transfers.TryGetValue(key, out var sum)
            || !cluster.World.Promises.Judges(PromiseId, ExcuseFor(call, machine, sum, image)))
        {
            // This fetch does not count, because it may have begun before the throttle.
            _transfers[key] = new Transfer(image.AppliedEnd, now, 0);
            return;
        }
        var bytesPerSecond = sum.Bytes * 1_000 / (now.MsSince(sum.Since) + BurstMs);
        if (bytesPerSecond > long.Parse(rate, CultureInfo.InvariantCulture))
        {
            var words = $"follower {call.Sender} has got {sum.Bytes} bytes since {sum.Since} and gets more, "
                + $"although the {side}'s throttle is {rate} bytes per second";
            cluster.World.Fail(new BrokenPromise(PromiseId, words), machine.Node.Id);
        }
        _transfers[key] = sum with { Bytes = sum.Bytes + bytes };
    }

    /// <summary>A new process has a new allowance, and a follower counts only what has reached it.</summary>
    private Excuse ExcuseFor(ServedCall call, BrokerMachine machine, Transfer sum, MetadataImage image)
    {
        var mayLoseResponse =
            disturbances.HinderedUntil >= sum.Since || disturbances.TroubledUntil(call.Node) >= sum.Since;
        var isHit = disturbances.TroubledUntil(machine.Node.Id) >= sum.Since
            || (machine != call.Server && mayLoseResponse);
        return Excuse.Fault.If(isHit).Or(Excuse.Change.If(sum.Metadata != image.AppliedEnd));
    }

    private static int ThrottledBytes(
        ServedCall call, MetadataImage image, FetchResponseFetchableTopicResponse fetched, string side) =>
        fetched.Partitions.Sum(part =>
            call.Server.Running?.Partitions.Find(fetched.TopicId, part.PartitionIndex) is { } replica
            && replica.Leading is { Proposed: null } leading
            && !leading.Assignment.Isr.Contains(call.Sender.Value)
            && ImageFacts.Config(image, replica.Name.Topic, $"{side}.replication.throttled.replicas") == "*"
                ? part.Records.SizeBytes
                : 0);

    private sealed record Transfer(Offset Metadata, Instant Since, long Bytes);
}
