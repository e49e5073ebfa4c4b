using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using Microsoft.Extensions.Logging;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Operations.Text;

namespace Testbed.Server.Monitoring;

/// <summary>
/// Creates the loggers of a node. Each entry is one line of text or JSON with the time in UTC and the level.
/// Levels can change at any time, from any thread.
/// </summary>
/// <param name="output">Receives the lines.</param>
/// <param name="time">The clock for timestamps; null for the system clock.</param>
internal sealed class NodeLog(TextWriter output, TimeProvider? time = null) : ILoggerFactory
{
    /// <summary>
    /// If any level of this category is enabled, ASP.NET Core traces each request, and drops one whose host
    /// it cannot decode.
    /// </summary>
    private const string RequestCategory = "Microsoft.AspNetCore.Hosting.Diagnostics";

    private readonly ConcurrentDictionary<string, Logger> _loggers = new(StringComparer.Ordinal);
    private volatile LogLevel _root = LogLevel.Information;

    public TimeProvider Time { get; } = time ?? TimeProvider.System;

    public bool IsJson { get; set; }

    public string Timestamp =>
        Time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>
    /// Returns one of <see cref="BrokerLoggers"/>. The categories of ASP.NET Core share the logger http, and
    /// their information counts as debug, because they report every request.
    /// </summary>
    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Microsoft.", StringComparison.Ordinal)
            ? new Quieter(Find("http"), categoryName == RequestCategory ? LogLevel.Debug : LogLevel.Critical)
            : Find(categoryName);

    /// <summary>Sets a level by Kafka's name for it. Null makes the logger follow the root logger.</summary>
    public void SetLevel(string logger, string? level)
    {
        LogLevel? parsed = level?.ToUpperInvariant() switch
        {
            null => null,
            "TRACE" => LogLevel.Trace,
            "DEBUG" => LogLevel.Debug,
            "INFO" => LogLevel.Information,
            "WARN" => LogLevel.Warning,
            "ERROR" => LogLevel.Error,
            _ => LogLevel.Critical,
        };
        if (logger == BrokerLoggers.Root)
        {
            _root = parsed!.Value;
        }
        else
        {
            Find(logger).Own = parsed ?? LogLevel.None;
        }
    }

    void ILoggerFactory.AddProvider(ILoggerProvider provider) =>
        throw new NotSupportedException("a node logs only to standard error");

    void IDisposable.Dispose()
    {
    }

    private Logger Find(string name) =>
        _loggers.GetOrAdd(name, static (it, log) => new Logger(log, it), this);

    private static string NameOf(LogLevel level) => level switch
    {
        LogLevel.Trace => "trace",
        LogLevel.Debug => "debug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warning",
        _ => "error",
    };

    /// <summary>Text from a client must not start a line of its own.</summary>
    internal static string OneLine(string text) =>
        string.Concat(text.Select(static letter => char.IsControl(letter) ? '?' : letter));

    internal void Configure(NodeSettings settings)
    {
        IsJson = settings.Values.Text(BrokerSettingTable.LoggingFormat) == "json";
        SetLevel(BrokerLoggers.Root, settings.Values.Text(BrokerSettingTable.LoggingLevel));
    }

    private void Write(string logger, LogLevel level, EventId id, object? state, string message)
    {
        var line = !IsJson ? $"{Timestamp} {NameOf(level)}: {OneLine(message)}" : JsonStyle.Text(json =>
        {
            json.WriteStartObject();
            json.WriteString("time", Timestamp);
            json.WriteString("level", NameOf(level));
            json.WriteString("logger", logger);
            json.WriteString("event", id.Name);
            json.WriteString("message", message);
            json.WriteStartObject("fields");
            foreach (var (name, value) in state as IEnumerable<KeyValuePair<string, object?>> ?? [])
            {
                if (value is long number)
                {
                    json.WriteNumber(name, number);
                }
                else
                {
                    json.WriteString(name, value?.ToString());
                }
            }
            json.WriteEndObject();
            json.WriteEndObject();
        });
        try
        {
            output.WriteLine(line);
        }
        catch (Exception)
        {
            // An exception would stop the node, and the failure cannot be reported anywhere else.
        }
    }

    private sealed class Quieter(ILogger inner, LogLevel levelMax) : ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(Lower(logLevel));

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            var lower = Lower(logLevel);
            inner.Log(lower, eventId, state, exception, formatter);
        }

        // Their warnings are about single connections, so any peer could fill the log with them.
        private LogLevel Lower(LogLevel level) => level switch
        {
            >= LogLevel.Error => level < levelMax ? level : levelMax,
            >= LogLevel.Information => LogLevel.Debug,
            _ => LogLevel.Trace,
        };
    }

    private sealed class Logger(NodeLog log, string name) : ILogger
    {
        /// <summary>None while the logger follows the root logger.</summary>
        public LogLevel Own { get; set; } = LogLevel.None;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= (Own == LogLevel.None ? log._root : Own);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                var text = formatter(state, exception);
                log.Write(name, logLevel, eventId, state, exception is null ? text : $"{text} {exception}");
            }
        }
    }
}
