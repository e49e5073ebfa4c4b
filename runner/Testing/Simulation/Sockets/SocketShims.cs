using System;
using System.Collections;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Reflection;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Sockets;

/// <summary>Gives sockets to the clients of a <see cref="ServerProduct"/>, and refuses all others.</summary>
internal static class SocketShims
{
    private const string SocketName = "System.Net.Sockets.Socket";
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    [Intercepts($"{SocketName}::*")]
    public static object? OnSocket(MethodBase method, object? self, object?[] arguments, string site)
    {
        if (self is SocketShell shell)
        {
            return OnInstance(shell.Inner, method.Name, arguments, site);
        }
        switch (method.Name, arguments)
        {
            case (".ctor", [.., SocketType.Stream, _]) when ServerProduct.OfClient(site) is { } product:
                return SocketShell.Of(new SimulatedSocket(ProgramProcess.Current.Host, product));
            case ("get_OSSupportsIPv4" or "get_OSSupportsIPv6" or "get_OSSupportsUnixDomainSockets", _):
                return true;
            case ("Select", [null, IList and [SocketShell one] writable, IList failed, int microseconds]):
                failed.Clear();
                if (!one.Inner.WaitForConnect(MsOf(microseconds)))
                {
                    writable.Clear();
                }
                return null;
            case ("CancelConnectAsync", _):
                return null;
            default:
                Refusals.Network(
                    method.IsConstructor ? $"new {SocketName}" : $"{SocketName}.{method.Name}", site);
                return null;
        }
    }

    /// <summary>Libraries that are built for .NET Standard call these instead of the socket's own.</summary>
    [Intercepts("System.Net.Sockets.SocketTaskExtensions::*")]
    public static object? OnExtension(MethodBase method, object? self, object?[] arguments, string site) =>
        OnInstance(((SocketShell)arguments[0]!).Inner, method.Name, arguments[1..], site);

    /// <summary>The constructor of a derived class has made a real socket.</summary>
    [FiltersResult($"{SocketName}::.ctor")]
    public static object RefuseDerived(object socket, string site)
    {
        if (socket is not SocketShell)
        {
            Refusals.Network($"new {SocketName}", site);
        }
        return socket;
    }

    [Intercepts("System.Net.Sockets.NetworkStream::.ctor")]
    public static object? NewStream(MethodBase method, object? self, object?[] arguments) =>
        StreamShell.Of(((SocketShell)arguments[0]!).Inner, ownsSocket: arguments[^1] is true);

    [Intercepts("System.Net.Security.SslStream::.ctor|AuthenticateAsClient*")]
    public static object? OnTls(MethodBase method, object? self, object?[] arguments) =>
        (self, arguments) switch
        {
            (PlainTlsStream, _) => Task.CompletedTask,
            (null, [StreamShell inner, ..]) => new PlainTlsStream(inner, arguments is [_, true, ..]),
            _ => Probes.Proceed(method, self, arguments),
        };

    /// <summary>The bridge asks for no password, so a valid "Require Auth" must allow any login.</summary>
    [Intercepts("Npgsql.NpgsqlConnectionStringBuilder::ParseAuthMode")]
    public static object? WithAnyLogin(MethodBase method, object? self, object?[] arguments)
    {
        Probes.Proceed(method, self, arguments);
        return Probes.Proceed(method, self, [null]);
    }

    /// <summary>Npgsql tries Kerberos first. The native library could ask a real server.</summary>
    [Intercepts("System.Net.Security.NegotiateAuthentication::.ctor|Dispose")]
    public static object? WithoutKerberos(MethodBase method, object? self, object?[] arguments) =>
        SocketShell.Blank<NegotiateAuthentication>();

    [Replaces(typeof(NegotiateAuthentication))]
    public static byte[]? GetOutgoingBlob(
        NegotiateAuthentication self, ReadOnlySpan<byte> incoming, out NegotiateAuthenticationStatusCode code)
    {
        code = NegotiateAuthenticationStatusCode.Unsupported;
        return null;
    }

    private static long MsOf(int microseconds) => microseconds < 0 ? -1 : microseconds / 1_000;

    private static object? OnInstance(SimulatedSocket socket, string member, object?[] arguments, string site)
    {
        var cancellation = arguments.OfType<CancellationToken>().FirstOrDefault();
        switch (member, arguments)
        {
            case ("Connect", [EndPoint to]):
                var connecting = socket.Connect(to, cancellation);
                return socket.Properties[nameof(Socket.Blocking)] is false
                    ? throw new SocketException((int)SocketError.WouldBlock)
                    : ProgramProcess.Current.Host.Process.Wait(connecting);
            case ("ConnectAsync", [EndPoint to]):
                return socket.Connect(to, cancellation);
            case ("ConnectAsync", [EndPoint to, CancellationToken]):
                return new ValueTask(socket.Connect(to, cancellation));
            case ("BeginConnect", [EndPoint to, var callback, var state]):
                return TaskToAsyncResult.Begin(socket.Connect(to, default), (AsyncCallback?)callback, state);
            case ("EndConnect", [IAsyncResult begun]):
                return TaskToAsyncResult.End<int>(begun);
            case ("ConnectAsync", [SocketAsyncEventArgs call]):
                return Complete(call, socket.Connect(call.RemoteEndPoint!, cancellation));
            case ("ReceiveAsync", [SocketAsyncEventArgs call]):
                return Complete(call, socket.Read(BufferOf(call), cancellation));
            case ("SendAsync", [SocketAsyncEventArgs call]):
                return Complete(call, Send(socket, call));
            case ("Poll", [int microseconds, SelectMode.SelectRead]):
                return socket.WaitForBytes(MsOf(microseconds));
            case ("GetSocketOption", [_, SocketOptionName.Error]):
                return (int)socket.Error;
            case ("get_Available", _):
                return socket.Available;
            case ("get_Connected", _):
                return socket.IsConnected;
            case ("SetSocketOption", [SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true or 1]):
            case ("IOControl", [IOControlCode code, ..]) when $"{code}" == "KeepAliveValues":
                socket.OnKeepAlive();
                return 0;
            case ("SetSocketOption" or "Shutdown" or "IOControl", _):
                return 0;
            case ("Close" or "Dispose", _):
                socket.Close();
                return null;
            case (['s', 'e', 't', '_', .. var name], [var value]):
                return socket.Properties[name] = value;
            case (['g', 'e', 't', '_', .. var name], []) when socket.Properties.ContainsKey(name):
                return socket.Properties[name];
            default:
                Refusals.Network($"{SocketName}.{member}", site);
                return null;
        }
    }

    private static Memory<byte> BufferOf(SocketAsyncEventArgs call) =>
        call.MemoryBuffer.Slice(call.Offset, call.Count);

    private static Task<int> Send(SimulatedSocket socket, SocketAsyncEventArgs call)
    {
        try
        {
            return Task.FromResult(socket.Write(call.BufferList is { } parts
                ? parts.SelectMany(static part => part).ToArray()
                : BufferOf(call).Span));
        }
        catch (IOException error)
        {
            return Task.FromException<int>(error);
        }
    }

    /// <summary>Returns true if the call is pending, as the methods of Socket do.</summary>
    private static bool Complete(SocketAsyncEventArgs call, Task<int> task)
    {
        if (task.IsCompleted)
        {
            Fill(call, task);
            return false;
        }
        task.GetAwaiter().OnCompleted(() =>
        {
            Fill(call, task);
            Probes.Proceed(typeof(SocketAsyncEventArgs).GetMethod("OnCompleted", Hidden)!, call, [call]);
        });
        return true;
    }

    private static void Fill(SocketAsyncEventArgs call, Task<int> task)
    {
        call.SocketError = task.IsCompletedSuccessfully
            ? SocketError.Success
            : (task.Exception?.GetBaseException() as SocketException)?.SocketErrorCode
                ?? SocketError.OperationAborted;
        PrivateFields.BytesTransferred
            .SetValue(call, task.IsCompletedSuccessfully ? task.GetAwaiter().GetResult() : 0);
    }
}
