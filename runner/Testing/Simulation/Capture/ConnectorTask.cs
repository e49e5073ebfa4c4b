using System;
using System.Collections.Generic;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Servers;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>
/// One start of a connector, on a fiber of its service. It begins at the saved offset, and so repeats what an
/// earlier start has published since. The faults of services thus cause both lag and duplicates.
/// </summary>
internal sealed class ConnectorTask(ProcessHost host, ChangeFeed feed, ConnectorSetup setup) : IBusyClient
{
    private const long LagMsMin = 2_000;    // the story tells a longer lag

    private int _position;     // the changes before it are stored in Kafka
    private int _dropCount = -1;    // that of the server when this task has connected
    private long _saveAtMs;    // this and the next count from the start of the process
    private long _heartbeatAtMs;
    private string? _problem;

    private PostgresServer Server => feed.Slot.Server;

    private long AgeMs => host.World.Now.MsSince(host.Calls.StartedAt);

    private bool IsStopping => host.Stopping.IsCancellationRequested;

    private bool IsConnected => _dropCount == Server.DropCount;

    private bool HasWork => _position < feed.Changes.Count || feed.Failure is not null;

    /// <summary>Returns after SIGTERM.</summary>
    public void Run()
    {
        host.Clients.Add(this);
        host.Journal.Tally.Names.Connectors.Add(host.Name);
        _position = feed.SavedCount;
        Sleep(feed.SavedCount == 0 ? setup.StartDelayMs : 0);
        while (!IsStopping)
        {
            if (Server.Outage is null && TryConnect())
            {
                using var sender = new ChangeSender(host, setup.Output);
                Stream(sender);
            }
            Sleep(setup.ReconnectMs);
        }
        feed.Save(_position);
    }

    public string? Unfinished(IReadOnlyList<IBusyClient> all) => HasWork || !IsConnected
        ? $"has not published {CallWords.Count(feed.Changes.Count - _position, "change")}{_problem}"
        : null;

    private bool TryConnect()
    {
        if (setup.SnapshotMode == "always" && feed.Host is not null
            && !Fiber.AwaitServer(feed.TryAddSnapshot))
        {
            return false;
        }
        (feed.Host, _position, _dropCount) = (host, feed.SavedCount, Server.DropCount);
        _saveAtMs = AgeMs + setup.FlushMs;
        if (feed.SentCount - _position is > 0 and var count)
        {
            Tell($"went back to its saved offset, to publish {CallWords.Count(count, "change")} again");
        }
        return true;
    }

    /// <summary>Returns if the task must stop or start again.</summary>
    private void Stream(ChangeSender sender)
    {
        while (!IsStopping && IsConnected)
        {
            if (AgeMs >= _saveAtMs)
            {
                feed.Save(_position);
                _saveAtMs = AgeMs + setup.FlushMs;
            }
            if (!HasWork)
            {
                var waitMs = _position > feed.SavedCount ? _saveAtMs - AgeMs : -1;
                host.Process.WaitUntil(() => HasWork || IsStopping || !IsConnected, waitMs);
                Sleep(setup.PollMs - (AgeMs % setup.PollMs));
            }
            else if (!TryPublish(sender))
            {
                return;
            }
        }
    }

    private bool TryPublish(ChangeSender sender)
    {
        if (feed.Failure is { } failure)
        {
            throw failure;
        }
        host.Journal.Tally.Names.FedConnectors.Add(host.Name);
        var end = _position + Math.Min(feed.Changes.Count - _position, setup.BatchSize);
        var firstNew = feed.SentCount < end ? feed.Changes[feed.SentCount] : null;
        for (var index = _position; index < end; index++)
        {
            feed.OnSending(index);
            Publish(setup.Plugin.Apply(feed.Changes[index]), sender);
        }
        if (setup.HeartbeatMs > 0 && AgeMs >= _heartbeatAtMs)
        {
            _heartbeatAtMs = AgeMs + setup.HeartbeatMs;
            Send(setup.Events.Heartbeat(host.Process.Shard.WallMs), "a heartbeat", sender);
        }
        if (sender.Flush() is { } problem)
        {
            _problem = $", because {problem}";
            return false;
        }
        (_position, _problem) = (end, null);
        var lagMs = (Server.NowMicroseconds - firstNew?.Place.AtMicroseconds) / 1_000;
        if (lagMs > setup.PollMs + LagMsMin)
        {
            Tell($"had a lag of {CallWords.Time(lagMs.Value)} when it published {firstNew}");
        }
        return true;
    }

    private void Publish(RowChange change, ChangeSender sender)
    {
        foreach (var record in setup.Events.Of(change, feed.Slot.Database, host.Process.Shard.WallMs * 1_000))
        {
            if (!setup.Plugin.Skips(record.Operation ?? RowOperation.Delete))
            {
                Send(record, $"{change}", sender);
            }
        }
    }

    private void Send(ConnectRecord original, string subject, ChangeSender sender)
    {
        try
        {
            if (setup.Transforms.Apply(original) is { } record)
            {
                sender.Send(record, setup.Converters.Write(record));
            }
        }
        catch (ConnectorException error) when (setup.SkipsErrors)
        {
            Tell($"dropped {subject}, because errors.tolerance is all. {error.Message}");
        }
        catch (ConnectorException error)
        {
            throw new ConnectorException($"Debezium stops at {subject}. {error.Message}");
        }
    }

    private void Sleep(long ms) => host.Process.WaitUntil(() => IsStopping, ms);

    private void Tell(string words) =>
        host.Journal.OnAftermath(host.Process.Shard.Id.Node.Value, $"{host.Name} {words}");
}
