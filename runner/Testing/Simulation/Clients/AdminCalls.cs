using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using EngineAdmin = Testbed.Client.Admin;

namespace Testbed.Testing.Simulation;

/// <summary>Runs the calls of a simulated admin client.</summary>
internal sealed class AdminCalls(ClientLink link)
{
    public EngineAdmin Admin { get; } = new(link.Cluster);

    public long DefaultMs => link.Cluster.Options.RequestTimeoutMs;

    /// <exception cref="KafkaException">The request has failed as a whole.</exception>
    public static T ValueOf<T>(AdminResult<T> result)
        where T : class
    {
        result.Error.ThrowIfFailed(result.Message);
        return result.Value!;
    }

    /// <summary>Makes one call for each item, in order, and completes with one report for each.</summary>
    /// <param name="items">The topics, groups or partitions.</param>
    /// <param name="timeout">The limit for each call; null for socket.timeout.ms.</param>
    /// <param name="call">Sends the request of one item.</param>
    /// <param name="report">Converts the result. It may throw a KafkaException.</param>
    /// <param name="failure">Returns the exception if a report has an error.</param>
    public Task<List<TReport>> ForEach<TItem, TResult, TReport>(
        IEnumerable<TItem> items,
        TimeSpan? timeout,
        Func<TItem, long, EngineTask<TResult>> call,
        Func<TItem, TResult, TReport> report,
        Func<List<TReport>, KafkaException?>? failure = null)
    {
        link.Enter();
        var all = items.ToList();
        return link.Process.Begin(CallAll, results =>
        {
            var reports = all.Zip(results, report).ToList();
            return failure?.Invoke(reports) is { } error ? throw error : reports;
        });

        async EngineTask<List<TResult>> CallAll()
        {
            var results = new List<TResult>();
            foreach (var item in all)
            {
                results.Add(await call(item, timeout is { } given ? Timeouts.Ms(given) : DefaultMs));
            }
            return results;
        }
    }
}
