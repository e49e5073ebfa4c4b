using System.Diagnostics;

namespace Testbed.Server;

/// <summary>The services of the `testbed` program for its node. An embedded node has none.</summary>
internal interface IHostProgram
{
    string Version { get; }

    /// <summary>The console calls it to run a command in another process, with redirected output.</summary>
    ProcessStartInfo Command(params string[] arguments);

    /// <summary>Called before the web server starts. False if its assemblies cannot be loaded.</summary>
    bool TryLoadWeb();

    /// <summary>Called before the OTLP export starts.</summary>
    void LoadExport();

    /// <summary>Called before the first request to S3.</summary>
    void LoadS3();
}
