using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Calls the handlers of a client for errors, logs and statistics.</summary>
internal sealed class ClientNotices(ClientLink link)
{
    private const long RepeatMs = 30_000;    // librdkafka suppresses an identical error for this long

    private readonly Dictionary<NetworkAddress, Instant> _reportedAt = [];    // of the brokers that are down
    private readonly Dictionary<NetworkAddress, Instant> _refusedAt = [];     // of those that refuse logins
    private Action<Error>? _onError;
    private Action<LogMessage>? _onLog;

    /// <summary>Adds the figures of a producer or consumer to the statistics.</summary>
    public Action<JsonObject>? AddFigures { get; set; }

    /// <summary>Gets the exceptions of handlers. Without it, they go to the error handler.</summary>
    public Action<Exception>? OnThrown { get; set; }

    public void Start<T>(
        T client, Action<T, Error>? onError, Action<T, LogMessage>? onLog, Action<T, string>? onStatistics)
    {
        _onError = onError is null ? null : error => onError(client, error);
        _onLog = onLog is null ? null : message => onLog(client, message);
        if (onStatistics is not null && link.Settings.Number("statistics.interval.ms", 0) is > 0 and var ms)
        {
            _ = SendStatistics(ms, json => onStatistics(client, json));
        }
    }

    public void Report(Error error)
    {
        if (_onError is not null)
        {
            link.Handlers.Post(() => Catch(() => _onError(error)));
        }
    }

    /// <summary>As in librdkafka, the handler runs even if the service no longer polls.</summary>
    public void Log(SyslogLevel level, string facility, string words)
    {
        if (_onLog is not null && link.Settings.Number("log_level", (int)SyslogLevel.Info) >= (int)level)
        {
            link.Process.Spawn(() => Catch(() => _onLog(new(link.Name, level, facility, words))));
        }
    }

    /// <summary>Runs a handler on the calling fiber. Returns false if it has thrown.</summary>
    public bool Run(Action handler)
    {
        var thrown = Catch(handler);
        if (thrown is not null && OnThrown is not null)
        {
            OnThrown(thrown);
        }
        else if (thrown is not null)
        {
            Catch(() => _onError?.Invoke(Errors.Of(ErrorCode.Local_Application, thrown.ToString())));
        }
        return thrown is null;
    }

    /// <summary>Called by the client library after each attempt to connect.</summary>
    public void OnConnect(NetworkAddress broker, bool isConnected)
    {
        if (isConnected)
        {
            _reportedAt.Remove(broker);
            return;
        }
        ReportDown(_reportedAt, broker, Errors.Of(ErrorCode.Local_Transport, $"Connect to {broker} failed"));
    }

    public void OnLoginRefused(NetworkAddress broker) => ReportDown(
        _refusedAt,
        broker,
        Errors.Of(ErrorCode.Local_Authentication, "SASL authentication error: the credential has expired"));

    private void ReportDown(
        Dictionary<NetworkAddress, Instant> reportedAt, NetworkAddress broker, Error error)
    {
        if (reportedAt.TryGetValue(broker, out var at) && link.Shard.Now.MsSince(at) < RepeatMs)
        {
            return;
        }
        reportedAt[broker] = link.Shard.Now;
        var words = $"{broker}: {error.Reason}";
        Log(SyslogLevel.Error, "FAIL", words);
        Report(Errors.Of(error.Code, words));
        var all = link.Cluster.Options.Bootstrap;
        if (all.All(reportedAt.ContainsKey))
        {
            Report(Errors.Of(ErrorCode.Local_AllBrokersDown, $"{all.Count}/{all.Count} brokers are down"));
        }
    }

    private Exception? Catch(Action handler)
    {
        try
        {
            handler();
            return null;
        }
        catch (Exception thrown) when (!link.Process.IsOver)
        {
            link.Host.Log($"a handler of {link.Name} threw {thrown.GetType().Name}: {thrown.Message}");
            return thrown;
        }
    }

    private async EngineTask SendStatistics(int intervalMs, Action<string> handler)
    {
        var start = link.Shard.Now;
        while (await link.Pause(intervalMs))
        {
            var figures = new JsonObject
            {
                ["name"] = link.Name,
                ["client_id"] = link.Cluster.Options.Connections.ClientId,
                ["type"] = link.Type,
                ["ts"] = link.Shard.Now.Ticks / TimeSpan.TicksPerMicrosecond,
                ["time"] = link.Shard.WallMs / 1_000,
                ["age"] = link.Shard.Now.MsSince(start) * 1_000,
                ["replyq"] = link.Handlers.Count,
                ["msg_cnt"] = 0,
                ["brokers"] = new JsonObject(),
                ["topics"] = new JsonObject(),
            };
            AddFigures?.Invoke(figures);
            link.Handlers.Post(() => Run(() => handler(figures.ToJsonString())));
        }
    }
}
