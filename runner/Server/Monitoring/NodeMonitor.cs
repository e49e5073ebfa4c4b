using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Net;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Server.Monitoring;

/// <summary>
/// Listens to the trace of a real node and passes each event to the log and the metrics. It also reads the
/// node's state periodically, and logs the problems that begin or end.
/// </summary>
internal sealed class NodeMonitor(NodeLog log, ConsoleLog console) : ITraceListener, IDisposable
{
    /// <summary>A node whose event loop does not respond within this time is not alive.</summary>
    public static readonly TimeSpan ResponseLimit = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan CheckPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DescriptorsRemembered = TimeSpan.FromSeconds(30);

    private readonly ClockWatch _clock = new(log.Time);
    private readonly Lock _lock = new();
    private volatile NodeMeters? _meters;
    private volatile OwnReplicas? _replicas;    // of the latest reading
    private volatile bool _wasReady;
    private long _descriptorsLackedAt;    // a timestamp of the log's clock; 0 for never

    /// <summary>Null for an embedded node.</summary>
    public IHostProgram? Program { get; init; }

    /// <summary>Set once the node listens.</summary>
    public NodeHost? Node { get; set; }

    /// <summary>The state in which the node has failed, which all later readings return.</summary>
    public NodeReading? Last { get; private set; }

    /// <summary>Set before the node starts, if metrics are exported.</summary>
    public Action<ClientMetricsPushed>? OnClientMetrics { get; set; }

    /// <summary>
    /// Counts rare events from the start, and each request once <see cref="Meters"/> is used.
    /// </summary>
    public TrafficMeters Traffic { get; } = new();

    /// <summary>The instruments. They cost nothing until their first use.</summary>
    public NodeMeters Meters
    {
        get
        {
            lock (_lock)
            {
                return _meters ??= new NodeMeters(this);
            }
        }
    }

    public bool WantsAppends => console.WantsAppends;

    public bool WantsTraffic => _meters is not null || console.WantsTraffic;

    public bool WantsClientMetrics => OnClientMetrics is not null;

    public void OnEvent<T>(in T happened)
        where T : struct, ITraceEvent
    {
        console.OnEvent(happened);
        Traffic.OnEvent(happened);
        if (happened is AcceptingPaused or DescriptorsAwaited)
        {
            Volatile.Write(ref _descriptorsLackedAt, log.Time.GetTimestamp());
        }
        else if (happened is ClientMetricsPushed pushed)
        {
            OnClientMetrics?.Invoke(pushed);
        }
    }

    public void OnMark(string name)
    {
    }

    /// <summary>Returns null if the node has stopped, or does not respond in time.</summary>
    /// <param name="isComplete">False to leave out the replicas and the groups.</param>
    public async Task<NodeReading?> Read(bool isComplete)
    {
        if (Last is not null)
        {
            return Last;
        }
        try
        {
            if (Node is null || await Node.Describe(isComplete).WaitAsync(ResponseLimit) is not { } status)
            {
                return null;
            }
            var lackedAt = Volatile.Read(ref _descriptorsLackedAt);
            var reading = new NodeReading(status)
            {
                LacksDescriptors = lackedAt != 0 && log.Time.GetElapsedTime(lackedAt) < DescriptorsRemembered,
                ClockJump = _clock.RecentJump(),
                Own = _replicas = OwnReplicas.Of(status, _replicas),
                WasReady = _wasReady,
            };
            if (reading.NotReady is null)
            {
                _wasReady = true;
            }
            return reading;
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <summary>Keeps the state of a node that is about to stop after a fatal error.</summary>
    public async Task KeepLastReading(string error)
    {
        if (await Read(isComplete: true) is { Status: var status } reading)
        {
            Last = new(status with { IsServing = false, NotReady = error })
            {
                Disks = reading.Disks,
                HasFailed = true,
            };
        }
    }

    /// <summary>Logs each problem that two checks in a row find, which excludes quick restarts.</summary>
    public async Task Watch(NodeSettings settings, CancellationToken stop)
    {
        var logger = log.CreateLogger("node");
        var (seen, told) = (new List<ClusterProblem>(), new List<ClusterProblem>());
        var warned = new List<string>();
        using var timer = new PeriodicTimer(CheckPause);
        await using var stopping = stop.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            if (await Read(isComplete: false) is not { Findings: var now, Status.Image: var image })
            {
                continue;
            }
            var unapplied = Unapplied(settings, image);
            foreach (var warning in unapplied.Except(warned))
            {
                logger.Say(LogLevel.Warning, "settings", warning);
            }
            warned = unapplied;
            foreach (var ended in told.Except(now).ToList())
            {
                logger.Say(LogLevel.Information, ended.Kind, $"no longer true: {ended.Words}");
                told.Remove(ended);
            }
            foreach (var begun in now.Intersect(seen).Except(told).ToList())
            {
                logger.Say(LogLevel.Warning, begun.Kind, $"{begun.Words}. {begun.Fix}.");
                told.Add(begun);
            }
            seen = [.. now];
        }
    }

    /// <summary>The runtime keeps each meter, and so its node, until the meter is disposed.</summary>
    public void Dispose() => _meters?.Meter.Dispose();

    /// <summary>Kafka or an earlier release may have stored restrictions that this one refuses.</summary>
    private static List<string> Unapplied(NodeSettings settings, MetadataImage image) =>
    [
        .. image.Configs(new(ConfigResourceType.Broker, ""))
            .SetItems(image.Configs(new(ConfigResourceType.Broker, $"{settings.NodeId.Value}")))
            .Select(one => ProtectiveSettings.StoredProblem(settings, one.Key, one.Value))
            .Append(OverriddenMinInSync(settings, image))
            .OfType<string>(),
    ];

    /// <summary>
    /// A stored value below that of the files is a problem instead, which fails the health check.
    /// </summary>
    private static string? OverriddenMinInSync(NodeSettings settings, MetadataImage image)
    {
        const string Name = TopicRules.MinInSyncReplicasName;
        return settings.Values.Given.GetValueOrDefault(Name)?.Trim() is { } given
            && image.Configs(ConfigResource.Cluster).TryGetValue(Name, out var stored)
            && int.Parse(
                stored, CultureInfo.InvariantCulture) > int.Parse(given, CultureInfo.InvariantCulture)
            ? $"{Name}={given} has no effect, because the cluster has stored {stored}. Remove it, or run "
                + "testbed configs --alter --entity-type brokers --entity-default "
                + $"--add-config {Name}={given}"
            : null;
    }
}
