using System.Collections.Generic;
using System.Collections.Immutable;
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
/// allows (KIP-73). It covers topics that throttle all replicas.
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
        var configs = image.Configs(new ConfigResource(ConfigResourceType.Broker, $"{machine.Node.Id}"));
        if (bytes == 0 || configs.Find($"{side}.replication.throttled.rate") is not { } text)
        {
            return;
        }
        var (key, now) = ((call.Node, call.Sender, side), cluster.World.Now);
        cluster.World.Trace.Mark(call.Node, "replica-throttled");
        if (!_transfers.TryGetValue(key, out var last)
            || !cluster.World.Promises.Judges(PromiseId, ExcuseFor(call, machine, last, configs)))
        {
            _transfers[key] = new Transfer(configs, image.AppliedEnd, now, 0);
            return;
        }
        var rate = long.Parse(text, CultureInfo.InvariantCulture);
        var unpaid = long.Max(0, last.UnpaidBytes - (long)((double)rate * now.MsSince(last.At) / 1_000));
        if (unpaid * 1_000 / BurstMs > rate)
        {
            var words = $"follower {call.Sender} is {unpaid} bytes ahead of its allowance and gets more, "
                + $"although the {side}'s throttle is {rate} bytes per second";
            cluster.World.Fail(new BrokenPromise(PromiseId, words), machine.Node.Id);
        }

        // After a change of the metadata, this fetch may have begun before its replicas were throttled.
        var charged = last.Metadata == image.AppliedEnd ? bytes : 0;
        _transfers[key] = new Transfer(configs, image.AppliedEnd, now, unpaid + charged);
    }

    /// <summary>A new process has a new allowance, and a follower counts only what has reached it.</summary>
    private Excuse ExcuseFor(
        ServedCall call,
        BrokerMachine machine,
        Transfer last,
        ImmutableSortedDictionary<string, string> configs)
    {
        var mayLoseResponse =
            disturbances.HinderedUntil >= last.At || disturbances.TroubledUntil(call.Node) >= last.At;
        var isHit = disturbances.TroubledUntil(machine.Node.Id) >= last.At
            || (machine != call.Server && mayLoseResponse);
        return Excuse.Fault.If(isHit).Or(Excuse.Change.If(!ReferenceEquals(last.Configs, configs)));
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

    /// <summary>The last throttled fetch, and the bytes that the time until then has not paid for.</summary>
    private sealed record Transfer(
        ImmutableSortedDictionary<string, string> Configs, Offset Metadata, Instant At, long UnpaidBytes);
}
