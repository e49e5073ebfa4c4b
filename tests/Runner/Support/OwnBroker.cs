using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Node.Settings;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>
/// One broker of ours in this process for the tests of a class, in a directory that goes with it.
/// </summary>
public sealed class OwnBroker : IAsyncLifetime
{
    private readonly IEnumerable<KeyValuePair<string, string>> _more = [];
    private readonly string _directory = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
    private NodeHost? _node;

    public OwnBroker()
    {
    }

    /// <param name="more">Settings as name=value.</param>
    internal OwnBroker(IEnumerable<string> more) =>
        _more = more.Select(static line => line.Split('='))
            .Select(static parts => KeyValuePair.Create(parts[0], parts[1]));

    /// <summary>The log directory, unless the settings name others.</summary>
    public string DataDirectory => _directory;

    /// <summary>Its bootstrap list.</summary>
    public string Address { get; private set; } = "";

    public async Task InitializeAsync()
    {
        KeyValuePair<string, string>[] settings =
        [
            new("node.id", "1"),
            new("listeners", "PLAINTEXT://127.0.0.1:0"),
            new("log.dirs", _directory),
            .. _more,
        ];
        var reading = NodeSettingsReader.Read(settings, "127.0.0.1");
        Assert.Empty(reading.Errors);
        var started = await NodeHost.Start(reading.Settings!, new RealTrace());
        Assert.Null(started.Problem);
        _node = started.Node!;
        Address = $"127.0.0.1:{_node.Ports[0]}";
    }

    /// <summary>Stops the broker and starts it with the same data. Its address changes.</summary>
    public async Task Restart()
    {
        await _node!.DisposeAsync();
        await InitializeAsync();
    }

    public async Task DisposeAsync()
    {
        if (_node is { } node)
        {
            _node = null;
            await node.DisposeAsync();
        }
        if (Directory.Exists(_directory))
        {
            Directory.Delete(_directory, recursive: true);
        }
    }
}
