using System;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Clients;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>
/// Gives the first write of a service to one topic an error that no client retries. The cause ends soon, as
/// if an operator had mended it, so that a service may also wait, retry or exit.
/// </summary>
internal sealed class WriteErrorHazard(HazardScene scene)
{
    private const long LastsMs = 10_000;    // outlasts a few retries with pauses

    private Instant? _endsAt;
    private ReadOnlyMemory<byte> _firstValue;

    public static bool Has(HazardKind kind) =>
        kind is HazardKind.FatalError or HazardKind.RejectedWrite or HazardKind.DeniedWrite;

    /// <inheritdoc cref="ClientTerms.WriteError"/>
    public ErrorCode? ErrorOf(ProcessHost host, RdKafkaProducerSettings settings, ProducerRecord record)
    {
        if (record.Topic != scene.Topic || !host.Calls.IsOfUser
            || (scene.Kind == HazardKind.FatalError && (_endsAt is not null || !settings.MayLoseSequence)))
        {
            return null;
        }
        var (code, words) = scene.Kind switch
        {
            HazardKind.FatalError => (ErrorCode.OutOfOrderSequenceNumber, "OUT_OF_ORDER_SEQUENCE_NUMBER"),
            HazardKind.RejectedWrite => (ErrorCode.MsgSizeTooLarge, "MESSAGE_TOO_LARGE"),
            _ => (ErrorCode.TopicAuthorizationFailed, "TOPIC_AUTHORIZATION_FAILED"),
        };
        var value = record.Value.GetValueOrDefault();
        if (_endsAt is null)
        {
            (_endsAt, _firstValue) = (host.World.Now.PlusMs(LastsMs), value);
            scene.Tell($"a broker answered a write of {host.Name} to {record.Topic} with {words}");
            scene.AllowExits(LastsMs);
        }
        var isHit = scene.Kind != HazardKind.RejectedWrite || value.Span.SequenceEqual(_firstValue.Span);
        return isHit && host.World.Now < _endsAt ? code : null;
    }
}
