using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// A machine's view of the files. It reads the real ones, as a container reads its image. All that it writes
/// goes to a twin of the path in the machine's own folder, which then hides the real file.
/// </summary>
internal sealed class ProgramFiles
{
    private const string OtherPaths = ".root";

    private readonly ProgramProcess _process;
    private readonly ProgramRun _run;
    private readonly List<IDisposable> _open = [];

    public ProgramFiles(ProgramProcess process)
    {
        (_process, _run) = (process, ProgramRun.Of(process.Host.Parts));
        WorkingDirectory = Content = process.Program?.Content ?? process.Context.Build.Folder;
        process.Host.Process.Ended += CloseAll;
    }

    /// <summary>Compares paths as the usual file system of this machine does.</summary>
    public static StringComparer Names =>
        OperatingSystem.IsLinux() ? StringComparer.Ordinal : StringComparer.OrdinalIgnoreCase;

    /// <summary>True while this thread closes the files of a dead process.</summary>
    [field: ThreadStatic]
    public static bool IsClosing { get; private set; }

    /// <summary>The real folder in which the program was built.</summary>
    public string Content { get; }

    public string WorkingDirectory { get; set; }

    public string Temporary => _run.Folder(Path.Combine(Machine, ".tmp"));

    private string Machine => $"{_process.Host.Process.Shard.Id.Node.Value}";

    private string Folder => field ??= _run.Folder(Machine);

    public static bool IsBelow(string path, string folder) =>
        path.Length >= folder.Length && Names.Equals(path[..folder.Length], folder)
        && (path.Length == folder.Length || path[folder.Length] == Path.DirectorySeparatorChar);

    /// <summary>Whether a real path is on this machine's disk, and not shared with others.</summary>
    public bool IsOnMachine(string path) => _run.HasFiles && IsBelow(path, Folder);

    public string ToRead(string path)
    {
        var full = Path.GetFullPath(path, WorkingDirectory);
        return _run.HasFiles && Twin(full) is var twin && (Path.Exists(twin) || _run.Copied.Contains(twin))
            ? twin
            : full;
    }

    public string ToWrite(string path)
    {
        if (!_process.IsLive)
        {
            _process.Host.Process.GiveWay();
        }
        var full = Path.GetFullPath(path, WorkingDirectory);
        var twin = Twin(full);
        UnsyncedFiles.Of(_process.Host.Parts).Drop(twin);
        var now = _run.FileTimes[(twin, IsCreation: false)] = _process.Host.Time.GetUtcNow().UtcDateTime;
        if (!Path.Exists(twin))
        {
            _run.FileTimes[(twin, IsCreation: true)] = now;
            if (Directory.Exists(Path.GetDirectoryName(full)))
            {
                Directory.CreateDirectory(Directory.Exists(full) ? twin : Path.GetDirectoryName(twin)!);
            }
            if (File.Exists(full) && _run.Copied.Add(twin))
            {
                File.WriteAllBytes(twin, new FileInfo(full).Length > 0 ? File.ReadAllBytes(full) : []);
                _process.Host.Journal.Tally.Suspicions.Add($"{_process.Host.Name} opened {full} for writing, "
                    + "so each run began with that file's content. If a real run has left it, delete it.");
            }
        }
        return twin;
    }

    /// <summary>Closes the resource when the process dies, without running the program's code.</summary>
    public void CloseAtEnd(IDisposable resource)
    {
        if (_open.Count == _open.Capacity)
        {
            _open.RemoveAll(static one => one is SafeHandle { IsClosed: true });
        }
        _open.Add(resource);
    }

    /// <summary>The test's own files, and all in the run's folder, are their own twins.</summary>
    public string Twin(string full) => _process.Program is null || _run.Contains(full) ? full
        : IsBelow(full, Content) ? Folder + full[Content.Length..]
        : Path.Join(Folder, OtherPaths, full.Replace(":", "", StringComparison.Ordinal));

    private void CloseAll()
    {
        IsClosing = true;
        Enumerable.Reverse(_open).ToList().ForEach(static one => one.Dispose());
        IsClosing = false;
    }
}
