using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Diagnostics.Tracing;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Threading;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Listens to events of the .NET runtime, which arrive on the thread that causes them. It turns the thread
/// pool items of services into fibers, and reports their real timers and sockets. Other threads are not
/// affected.
/// </summary>
internal sealed class RuntimeWatcher : EventListener
{
    private const string Framework = "System.Diagnostics.Eventing.FrameworkEventSource";
    private const EventKeywords PoolAndTimers = (EventKeywords)0x12;

    // Waiting fibers occupy pool threads, and the pool adds threads above its minimum only slowly.
    private const int PoolThreadsMin = 256;

    private static readonly Lazy<RuntimeWatcher> Instance = new(Create);

    // Each Fiber or TestWorkItem that waits in the pool, by the runtime's id of the item.
    private static readonly Dictionary<long, Queue<object>> Queued = [];

    private volatile bool _hasSeenPool;

    /// <summary>Starts listening, once for the whole process.</summary>
    public static void Start() => _ = Instance.Value;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == Framework)
        {
            EnableEvents(eventSource, EventLevel.Verbose, PoolAndTimers);
        }
        else if (eventSource.Name == "System.Net.Sockets")
        {
            EnableEvents(eventSource, EventLevel.Informational);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        var fiber = Fiber.Current;
        switch (eventData.EventName)
        {
            case "ThreadPoolDequeueWork":
                _hasSeenPool = true;
                LocalPoolQueue.Restore();
                var item = Take((long)eventData.Payload![0]!);
                TestWorkItem.OnDequeued(item as TestWorkItem);
                Fiber.OnDequeued(item as Fiber);
                break;
            case "ThreadPoolEnqueueWork" when fiber is { Process.IsOver: false }:
                LocalPoolQueue.Hide();
                Add((long)eventData.Payload![0]!, fiber.Process.SpawnTask(body: null));
                break;
            case "ThreadPoolEnqueueWork" when FiberScheduler.OfThisThread is { } scheduler:
                Add((long)eventData.Payload![0]!, scheduler.AddTestItem());
                break;
            case "ThreadTransferSend" or "ConnectStart" or "AcceptStart"
                when fiber is { Process.Entry: not null }:
                fiber.Process.OnEscape(
                    $"used a real {(eventData.EventName == "ThreadTransferSend" ? "timer" : "socket")} "
                        + $"through {CodePlace.RuntimeCall(new StackTrace())}. Pass TimeProvider.System "
                        + "if that method takes it, or replace its caller in ConfigureServices.");
                break;
            case "ThreadTransferSend":
                fiber?.Process.OnEscape(
                    "started a real timer. Pass host.Time to Task.Delay, PeriodicTimer, WaitAsync and "
                        + "CancellationTokenSource, or call host.Time.CreateTimer.");
                break;
            case "ConnectStart" or "AcceptStart":
                fiber?.Process.OnEscape(
                    "used a real socket. Get Kafka clients from the host, and give the service in-memory "
                        + "fakes of other systems.");
                break;
            default:
                break;
        }
    }

    private static RuntimeWatcher Create()
    {
        PrivateFields.Check();
        ThreadPool.GetMinThreads(out var workers, out var completionPorts);
        ThreadPool.SetMinThreads(Math.Max(workers, PoolThreadsMin), completionPorts);
        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) =>
        {
            Fiber.Current?.Process.State?.OnThrown(thrown.Exception);
            if (thrown.Exception is ThreadInterruptedException
                && Fiber.Current is { IsInterrupted: true } one)
            {
                one.Process.OnEscape(
                    "slept in real time. Await Task.Delay with host.Time, or call host.Sleep.");
            }
        };
        if (OperatingSystem.IsWindows())
        {
            _ = timeBeginPeriod(1);    // otherwise each poll for the end of a pool item takes 15.6 ms
        }
        CatchPoolExceptions();
        CoverageTrackers.StartAll();

        // The pool notices a new listener only when it next runs work.
        var watcher = new RuntimeWatcher();
        var isWatching = SpinWait.SpinUntil(
            () => ThreadPool.UnsafeQueueUserWorkItem(static _ => { }, null) && watcher._hasSeenPool,
            TimeSpan.FromSeconds(30));
        return isWatching ? watcher : throw new InvalidOperationException(
            "The simulator needs the runtime's events. Do not set EventSourceSupport to false in the tests.");
    }

    /// <summary>An exception in a service's pool item fails the run instead of ending the process.</summary>
    private static void CatchPoolExceptions()
    {
        try
        {
            ExceptionHandling.SetUnhandledExceptionHandler(static error =>
            {
                Fiber.Current?.Process.OnException(error);
                return Fiber.Current is not null || error is RunOverException;
            });
        }
        catch (InvalidOperationException)
        {
            // A process has only one handler, and the tests have set their own.
        }
    }

    private static void Add(long id, object item)
    {
        lock (Queued)
        {
            Queued.TryAdd(id, new Queue<object>());
            Queued[id].Enqueue(item);
        }
    }

    private static object? Take(long id)
    {
        lock (Queued)
        {
            if (!Queued.TryGetValue(id, out var items))
            {
                return null;
            }
            if (items.Count == 1)
            {
                Queued.Remove(id);
            }
            return items.Dequeue();
        }
    }

    [SupportedOSPlatform("windows")]
    [DllImport("winmm")]
    private static extern int timeBeginPeriod(int ms);
}
