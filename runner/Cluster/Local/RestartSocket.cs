using System;
using System.Globalization;
using System.IO;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Runner.Cluster.Local;

/// <summary>
/// The Unix socket through which `testbed cluster --restart` asks a running cluster to restart a node. The
/// request is one line with the node id. The response is one line with the result.
/// </summary>
internal sealed class RestartSocket : IDisposable
{
    private const string Done = "done: ";    // prefix of a success response; any other is an error text
    private const int PathBytesMax = 103;    // longest socket path on macOS; Linux allows 107

    private readonly string _path;
    private readonly Socket _socket;

    private RestartSocket(string path, Socket socket)
    {
        _path = path;
        _socket = socket;
    }

    /// <summary>Opens the listening socket for the cluster in the given directory.</summary>
    /// <exception cref="CommandException">
    /// Another process already runs this cluster, or the socket cannot be created.
    /// </exception>
    public static async Task<RestartSocket> Listen(string directory)
    {
        var path = PathOf(directory);
        if (await Connect(path) is { } other)
        {
            other.Dispose();
            throw new CommandException(
                $"the cluster in {directory} is running; stop it first, or name another --data.");
        }
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            File.Delete(path);    // a killed process leaves its socket file
            socket.Bind(new UnixDomainSocketEndPoint(path));
            socket.Listen();
            return new RestartSocket(path, socket);
        }
        catch (Exception error) when (error is SocketException or IOException or UnauthorizedAccessException)
        {
            socket.Dispose();
            throw new CommandException($"{path} cannot be created: {error.Message}. Set TMPDIR to a "
                + "directory that this user can write.");
        }
    }

    /// <summary>
    /// Serves requests concurrently, because a restarted node may lack a quorum majority until a later
    /// request restarts another node. <paramref name="restart"/> returns the result text, or throws.
    /// </summary>
    public async Task Serve(Func<int, Task<string>> restart, CancellationToken stop)
    {
        while (true)
        {
            _ = Serve(await _socket.AcceptAsync(stop), restart, stop);
        }
    }

    /// <summary>
    /// Asks the cluster in the directory to restart a node. Returns a line with the node's address.
    /// </summary>
    /// <exception cref="CommandException">The node was not restarted. The message has the reason.</exception>
    public static async Task<string> Ask(string directory, int node, CancellationToken stop)
    {
        using var socket = await Connect(PathOf(directory)) ?? throw new CommandException(
            $"no cluster runs in {directory}; start it with `testbed cluster --data {directory}`.");
        using var stream = new NetworkStream(socket);
        using var reader = new StreamReader(stream);
        using var writer = new StreamWriter(stream) { AutoFlush = true };
        await writer.WriteLineAsync(node.ToString(CultureInfo.InvariantCulture).AsMemory(), stop);
        var response = await reader.ReadLineAsync(stop) ?? "the cluster has been stopped meanwhile.";
        return response.StartsWith(Done, StringComparison.Ordinal)
            ? response[Done.Length..]
            : throw new CommandException(response);
    }

    public void Dispose()
    {
        _socket.Dispose();
        File.Delete(_path);
    }

    private static async Task Serve(Socket client, Func<int, Task<string>> restart, CancellationToken stop)
    {
        try
        {
            using var stream = new NetworkStream(client, ownsSocket: true);
            using var reader = new StreamReader(stream);
            using var writer = new StreamWriter(stream) { AutoFlush = true };
            if (int.TryParse(await reader.ReadLineAsync(stop), CultureInfo.InvariantCulture, out var node))
            {
                await writer.WriteLineAsync(await Respond(restart, node));
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The client has disconnected, or the cluster is stopping.
        }
    }

    private static async Task<string> Respond(Func<int, Task<string>> restart, int node)
    {
        try
        {
            return Done + await restart(node);
        }
        catch (CommandException refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>Returns null if no process listens on the socket.</summary>
    private static async Task<Socket?> Connect(string path)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    /// <summary>
    /// Chooses a socket path in TMPDIR, or in /tmp if that path would exceed the length limit. The file name
    /// contains a hash of the cluster directory's path, because a path inside that directory may be too long.
    /// </summary>
    private static string PathOf(string directory)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(Path.GetFullPath(directory)));
        var name = $"testbed-{Convert.ToHexStringLower(hash.AsSpan(0, 8))}.socket";
        var path = Path.Combine(Path.GetTempPath(), name);
        return Encoding.UTF8.GetByteCount(path) <= PathBytesMax ? path : Path.Combine("/tmp", name);
    }
}
