using System;
using System.Net.Http;
using System.Net.Sockets;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Timers;
using Timer = System.Timers.Timer;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// The private fields of .NET that this package uses. Any release of .NET may rename one, so all are looked
/// up before the first run. Otherwise the error would appear inside a service, or not at all.
/// </summary>
internal static class PrivateFields
{
    private const BindingFlags Any =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The local queue of the calling pool thread.</summary>
    public static FieldInfo PoolQueue { get; } =
        Find(Type.GetType("System.Threading.ThreadPoolWorkQueueThreadLocals"), "threadLocals");

    public static FieldInfo CancellationTimer { get; } = Find(typeof(CancellationTokenSource), "_timer");

    public static FieldInfo BytesTransferred { get; } =
        Find(typeof(SocketAsyncEventArgs), "_bytesTransferred");

    private static FieldInfo InvokerHandler { get; } = Find(typeof(HttpMessageInvoker), "_handler");

    private static FieldInfo TimerDisposed { get; } = Find(typeof(Timer), "_disposed");

    private static FieldInfo SemaphoreDisposed { get; } = Find(typeof(SemaphoreSlim), "m_lockObjAndDisposed");

    private static FieldInfo TimerHandlers { get; } = Find(typeof(Timer), "_onIntervalElapsed");

    private static FieldInfo ValueFactory { get; } = Find(typeof(ThreadLocal<>), "_valueFactory");

    private static FieldInfo CallbackId { get; } = Find(typeof(CancellationTokenRegistration), "_id");

    private static FieldInfo CallbackNode { get; } = Find(typeof(CancellationTokenRegistration), "_node");

    private static FieldInfo Callbacks { get; } = Find(CallbackNode.FieldType, "Registrations");

    private static FieldInfo RunningId { get; } = Find(Callbacks.FieldType, "ExecutingCallbackId");

    private static FieldInfo RunningThread { get; } = Find(Callbacks.FieldType, "ThreadIDExecutingCallbacks");

    /// <exception cref="TypeInitializationException">This release of .NET lacks a field.</exception>
    public static void Check() => RuntimeHelpers.RunClassConstructor(typeof(PrivateFields).TypeHandle);

    public static HttpMessageHandler HandlerOf(HttpMessageInvoker invoker) =>
        (HttpMessageHandler)InvokerHandler.GetValue(invoker)!;

    public static void SetHandler(HttpMessageInvoker invoker, HttpMessageHandler handler) =>
        InvokerHandler.SetValue(invoker, handler);

    public static bool IsDisposed(Timer timer) => TimerDisposed.GetValue(timer) is true;

    public static bool IsDisposed(SemaphoreSlim semaphore) =>
        SemaphoreDisposed.GetValue(semaphore) is StrongBox<bool> { Value: true };

    public static ElapsedEventHandler? HandlersOf(Timer timer) =>
        (ElapsedEventHandler?)TimerHandlers.GetValue(timer);

    public static Func<T>? FactoryOf<T>(ThreadLocal<T> local) =>
        (Func<T>?)Find(typeof(ThreadLocal<T>), ValueFactory.Name).GetValue(local);

    /// <summary>Returns the id of the thread that runs the registration's callback now, or null.</summary>
    public static int? ThreadThatRuns(CancellationTokenRegistration registration)
    {
        var all = Callbacks.GetValue(CallbackNode.GetValue(registration));
        var isRunning = Equals(RunningId.GetValue(all), CallbackId.GetValue(registration));
        return isRunning ? (int?)RunningThread.GetValue(all) : null;
    }

    public static FieldInfo Find(Type? owner, string name) => owner?.GetField(name, Any)
        ?? throw new PlatformNotSupportedException(
            $"Testbed needs the private field {name} of .NET, which version {Environment.Version} lacks. "
                + "Update the Testbed packages, or run the tests on an earlier version of .NET.");
}
