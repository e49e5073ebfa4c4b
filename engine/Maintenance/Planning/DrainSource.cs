namespace Testbed.Maintenance.Planning;

/// <summary>A broker to empty, or with a path one of its log directories.</summary>
internal sealed record DrainSource(int Broker, string? Path = null)
{
    /// <summary>Whether this names the directory. A separator at the end makes no difference.</summary>
    public bool IsDirectory(int broker, string path) =>
        Broker == broker && Path?.TrimEnd('/', '\\') == path.TrimEnd('/', '\\');
}
