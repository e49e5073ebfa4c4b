using System;
using Microsoft.Extensions.Logging;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation;

/// <summary>Writes the messages of Microsoft.Extensions.Logging to a service's log, from Debug on.</summary>
internal sealed class ServiceLoggers(ProcessHost host) : ILoggerFactory, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) =>
        throw new NotSupportedException("A simulated service logs only to the timeline of its run.");

    public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Debug and < LogLevel.None;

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
            var cause = exception is null ? "" : $" ({exception.GetType().Name}: {exception.Message})";
            host.Log($"{logLevel}: {formatter(state, exception)}{cause}");
        }
    }

    public void Dispose()
    {
    }
}
