using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>Overlaps the requests for a sequence of items, and hands their results over in order.</summary>
internal static class Overlapped
{
    /// <summary>Throws the first MaintenanceException, without waiting for the later requests.</summary>
    /// <param name="items">The items.</param>
    /// <param name="countAtOnce">The most results that are awaited or held.</param>
    /// <param name="request">Gets the result of an item.</param>
    /// <param name="use">Runs for one item at a time.</param>
    public static async EngineTask Run<TItem, TResult>(
        IEnumerable<TItem> items,
        int countAtOnce,
        Func<TItem, EngineTask<TResult>> request,
        Func<TItem, TResult, EngineTask> use)
    {
        var running = new Queue<(TItem Item, EngineTask<(TResult, MaintenanceException?)> Outcome)>();
        foreach (var item in items)
        {
            running.Enqueue((item, Try(item)));
            if (running.Count == countAtOnce)
            {
                await UseNext();
            }
        }
        while (running.Count > 0)
        {
            await UseNext();
        }

        async EngineTask UseNext()
        {
            var (item, outcome) = running.Dequeue();
            var (result, error) = await outcome;
            await use(item, error is null ? result : throw error);
        }

        async EngineTask<(TResult, MaintenanceException?)> Try(TItem item)
        {
            try
            {
                return (await request(item), null);
            }
            catch (MaintenanceException error)
            {
                return (default!, error);
            }
        }
    }

    /// <summary>The same for requests without a result.</summary>
    public static EngineTask Run<TItem>(
        IEnumerable<TItem> items, int countAtOnce, Func<TItem, EngineTask> request) => Run(
        items,
        countAtOnce,
        async item =>
        {
            await request(item);
            return true;
        },
        static (_, _) => default);
}
