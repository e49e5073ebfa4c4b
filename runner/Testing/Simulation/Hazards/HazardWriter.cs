using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Sim.Runs;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Runs;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>Causes the hazard of a run among the first inputs of its topic.</summary>
internal sealed class HazardWriter(HazardScene scene) : IInputWriter
{
    /// <summary>The brokers have forgotten a transactional id that was idle for this time.</summary>
    public const long ProducersExpireMs = ExpirationMs + (2 * CleanupMs);

    // A service that starts again must be able to rejoin its group before its id expires again.
    private const long ExpirationMs = 120_000;
    private const long CleanupMs = 5_000;
    private const long HugeFirstOffset = (1L << 32) - 2;    // the third record needs 33 bits
    private const long ControlFirstOffset = 1_000;
    private const int PartitionsMax = 256;

    private readonly HazardFeed _feed = new(scene);
    private bool _hasInputs;
    private bool _hasBegun;

    /// <summary>The broker settings for expired-producer, which spare its run seven days.</summary>
    public static KeyValuePair<string, string>[] EarlyExpiration =>
    [
        new("transactional.id.expiration.ms", $"{ExpirationMs}"),
        new("transaction.remove.expired.transaction.cleanup.interval.ms", $"{CleanupMs}"),
    ];

    public string Topic => scene.Topic;

    /// <summary>Prepares a run for the hazard of its plan, if any. Call this before the test.</summary>
    public static void AddTo(ScenarioRun run, TestMachine machine)
    {
        if (run.GivenPlan.Scenario!.Hazard is not { } text)
        {
            return;
        }
        var scene = new HazardScene(run, machine, ScenarioHazard.Parse(text));
        run.Parts.Add(scene);
        machine.Writer = WriteErrorHazard.Has(scene.Kind) ? null : new HazardWriter(scene);
        switch (scene.Kind)
        {
            case var kind when WriteErrorHazard.Has(kind) && !scene.IsControl:
                ClientTerms.Of(run.Parts).WriteError = new WriteErrorHazard(scene).ErrorOf;
                break;
            case HazardKind.LongStop:
                run.Aimed.Calling = new LongStopHazard(scene).OnCall;
                break;
            case HazardKind.HugeOffset:
                RaiseFirstOffsets(scene);
                break;
            case HazardKind.LeaderLoss when !scene.IsControl:
                run.World.Trace.AddMessageWatcher(new LeaderLossHazard(scene));
                break;
            case HazardKind.RefusedInFlight when scene.Topic is "":
                RefusedWriteHazard.Begin(scene);
                break;
            default:
                break;
        }
    }

    public void OnProduce()
    {
        if (!_hasInputs && HazardScripts.BeginsDown(scene.Kind))
        {
            scene.Run.HoldServicesDown();
        }
        _hasInputs = true;
    }

    public void Write(List<EncodedInput> inputs)
    {
        _feed.Begin(inputs);
        if (!_hasBegun)
        {
            _hasBegun = true;
            Cause();
        }
        _feed.WriteRest();
        _feed.CloseProducer();
    }

    public bool IsExtra(TopicPartitionOffset place) =>
        scene.ExtraPlaces.Contains(ToldRecord.PlaceOf(new(place.Topic, place.Partition), place.Offset));

    /// <summary>The settings of the test's brokers or topics may forbid a step of the hazard.</summary>
    private void Cause()
    {
        try
        {
            new HazardPlayer(scene, _feed).Play();
            if (scene.Kind == HazardKind.RefusedInFlight)
            {
                RefusedWriteHazard.BeginAmong(scene, _feed);
            }
        }
        catch (KafkaException error)
        {
            scene.Gap = $"the brokers refused it with {error.Error.Code}";
            _feed.CloseProducer();
            new ServiceSteps(scene).Start();
        }
    }

    /// <summary>Lets each new log of the topic begin as if retention had deleted many records.</summary>
    private static void RaiseFirstOffsets(HazardScene scene)
    {
        var first = new Foundation.Offset(scene.IsControl ? ControlFirstOffset : HugeFirstOffset);
        scene.Run.World.Trace.AddDiskWatcher(new FirstOffsets(Enumerable.Range(0, PartitionsMax)
            .ToDictionary(index => $"{new Foundation.TopicPartition(scene.Topic, index)}", _ => first)));
    }
}
