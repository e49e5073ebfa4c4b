using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations;
using Testbed.Operations.Records;
using Testbed.Schemas;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Runs;

/// <summary>Writes the records of --input.</summary>
internal sealed class TopicFeeder(RunContext context, InputWriter writer, InputInterruptions interruptions)
{
    /// <summary>A trickle of more inputs has several in each step.</summary>
    private const int StepsMax = 30;

    private const int StepMs = 20;
    private const int StepMaxMs = 300;    // inputs pile up while the service is down
    private const int NextTopicMs = 300;
    private const int RestMinMs = 300;
    private const int RestMaxMs = 3_000;

    private readonly InputForms _forms = new(context, writer);
    private readonly List<List<FedRecord>> _inputs = [];
    private List<FedRecord>? _backlog;    // the inputs that were stored before the service started

    private RunCase Case => context.Case;

    /// <summary>Turns the lines into records. Lines without a key take turns among the partitions.</summary>
    /// <exception cref="CommandException">A line does not fit its format, schema or topic.</exception>
    public async Task Prepare()
    {
        foreach (var input in context.Options.Inputs)
        {
            try
            {
                var format = await input.Format(context.Cluster.Target, context.Stop);
                var count = (await context.Cluster.PartitionsOf([input.Topic])).Count;
                count -= Case.Has(HazardKind.IdlePartition) ? 1 : 0;
                _inputs.Add([.. FedLine.Of(input.Lines, Case).Select(it => RecordOf(format, it, count))]);
            }
            catch (Exception error) when (error is CommandException or SchemaCodecException)
            {
                throw CommandException.NothingRun($"{input.File}: {error.Message}");
            }
        }
        _backlog = _forms.HasBacklog ? _inputs.Find(static it => it.Count > 0) : null;
        await (_backlog is null ? Task.CompletedTask : _forms.WriteBacklog(_backlog));
    }

    public async Task Feed()
    {
        var inputs = _inputs.FindAll(static it => it.Count > 0);
        if (Case.Has(HazardKind.TopicOrder))
        {
            inputs.Reverse();
            var topic = inputs[0][0].Record.Topic;
            context.Events.Add(HazardKind.TopicOrder, $"the inputs of {topic} came before all others");
        }
        foreach (var input in inputs)
        {
            await (input == _backlog ? Task.CompletedTask : Feed(input));

            // A table that is fed first must be loaded before the stream that joins it.
            if (input != inputs[^1] || context.Options.Posts.Count > 0)
            {
                await context.Until(() => context.Progress.Unread is [], context.Options.TimeoutMs / 10);
                await context.Delay(NextTopicMs);
            }
        }
    }

    private async Task Feed(List<FedRecord> input)
    {
        var aborted = input.FindAll(static it => it.Line.Flaw == HazardKind.AbortedInput);
        var records = input.FindAll(static it => it.Line.Flaw != HazardKind.AbortedInput);
        var interruption = Case.Hazards.FirstOrDefault(static it => InputInterruptions.Handles(it.Kind));
        var index = records.FindIndex(it => it.Line.Line.Number == interruption?.Number);
        await FeedInSteps(index < 0 ? records : records[..index]);
        if (index >= 0)
        {
            await interruptions.Carry(interruption!.Kind, records[index..]);
        }
        if (aborted.Count > 0)
        {
            await writer.End(await writer.Begin(aborted), commits: false);
            context.Events.OnProgress();
        }
    }

    private async Task FeedInSteps(List<FedRecord> records)
    {
        foreach (var step in records is [] ? [] : StepsOf(records))
        {
            await (Case.RestsBefore.Contains(step[0].Line.Line.Number) ? AwaitRest() : Task.CompletedTask);
            await _forms.Write(step);
            if (Case.IsTrickle || Case.PartitionOrder != 0)
            {
                await context.Until(() => context.Progress.Unread is [], StepMaxMs);
                await context.Delay(Case.PartitionOrder == 0 ? StepMs : NextTopicMs);
            }
        }
    }

    /// <summary>Waits until the service has ended its present batch.</summary>
    private Task<bool> AwaitRest()
    {
        var (behavior, progress) = (context.Behavior, context.Progress);
        var restMs = behavior.IsKnown ? Math.Clamp(2 * behavior.PauseMs, RestMinMs, RestMaxMs) : RestMaxMs;
        return context.Until(
            () => progress.Unread is [] && (progress.IsCommitted || context.Events.IdleMs >= restMs),
            context.Options.TimeoutMs);
    }

    private static FedRecord RecordOf(IRecordFormat format, FedLine fed, int partitionCount)
    {
        var line = fed.Line;
        var record = format.Read(line.Bytes, line.InFile);
        RecordSender.ThrowIfNoPartition(record, line.InFile, partitionCount);
        var chosen = record.Key is { } key
            ? Murmur2.PartitionOf(key.Span, partitionCount)
            : (line.Number - 1) % partitionCount;
        return new(fed, FlawedRecords.Of(fed, record with { Partition = record.Partition ?? chosen }));
    }

    private IEnumerable<FedRecord[]> StepsOf(List<FedRecord> input)
    {
        if (Case.RestsBefore.Count > 0)
        {
            return input.GroupBy(it => Case.RestsBefore.Count(number => number <= it.Line.Line.Number))
                .Select(static it => it.ToArray());
        }
        if (Case.PartitionOrder == 0)
        {
            return input.Chunk(Case.IsTrickle ? (input.Count + StepsMax - 1) / StepsMax : input.Count);
        }
        return input.GroupBy(it => it.Record.Partition * Case.PartitionOrder)
            .OrderBy(static it => it.Key)
            .Select(static it => it.ToArray());
    }
}
