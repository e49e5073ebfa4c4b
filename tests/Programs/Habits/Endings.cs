using System;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;

namespace Habits;

/// <summary>The ways in which a program ends, fails, or refuses to end.</summary>
public static class Endings
{
    public static void Throws() => throw new FormatException("bad input");

    public static void ThrowsOnAThread() => new Thread(Throws).Start();

    public static void Exits() => Environment.Exit(3);

    public static void FailsFast() => Environment.FailFast("no way on");

    public static void StartsAProcess() => Process.Start("no-such-program");

    public static void HidesASocket() => Swallow(() => new TcpClient().Dispose());

    public static void HasItsOwnClock() => Task.Delay(TimeSpan.FromSeconds(1), new RealClock()).Wait();

    public static string AwaitsSigterm()
    {
        var stop = new TaskCompletionSource<string>();
        using var registration =
            PosixSignalRegistration.Create(
                PosixSignal.SIGTERM, signal => signal.Cancel = stop.TrySetResult("bye"));
        return stop.Task.Result;
    }

    public static string AwaitsCtrlC()
    {
        var stop = new TaskCompletionSource<string>();
        Console.CancelKeyPress += (_, key) => key.Cancel = stop.TrySetResult("bye");
        return stop.Task.Result;
    }

    public static string AwaitsEnter() => Console.ReadLine() + Console.ReadLine();

    public static void AwaitsNothing()
    {
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Console.WriteLine("{0}{1}{2}{3}", 'b', 'y', 'e', "");
        Thread.Sleep(Timeout.Infinite);
    }

    public static void Spins()
    {
        Thread.Sleep(2_000);
        for (var isSet = false; !Volatile.Read(ref isSet);)
        {
        }
    }

    public static void CatchesEverything()
    {
        while (true)
        {
            Swallow(() => Thread.Sleep(100));
        }
    }

    private static void Swallow(Action action)
    {
        try
        {
            action();
        }
        catch (Exception error)
        {
            Console.WriteLine(error.Message);
        }
    }

    private sealed class RealClock : TimeProvider;
}
