using System;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Makes calls of the writes and syncs of a program's own projects, so that faults can aim at them, and tells
/// <see cref="UnsyncedFiles"/> of them. Its filters run after those of <see cref="FileShims"/>, because of
/// its name, and so get real paths.
/// </summary>
internal static class WriteShims
{
    private const string FileOpeners = "System.IO.File::AppendText|Create|CreateText|OpenWrite";
    private const string InfoOpeners = "System.IO.FileInfo::AppendText|Create|CreateText|Open|OpenWrite";
    private const string Writer = "System.IO.StreamWriter::.ctor";
    private const int NoSpace = 28;    // ENOSPC

    private static readonly ConditionalWeakTable<SafeFileHandle, UnsyncedFile> ByHandle = [];

    /// <summary>The file that this thread is about to open.</summary>
    [ThreadStatic]
    private static UnsyncedFile? _opening;

    /// <summary>These methods first empty the file, and a kill can come before they fill it.</summary>
    [FiltersArgument("path", "System.IO.File::WriteAll*")]
    public static string? BeforeReplacing(string? path, string site)
    {
        if (Track(path, site) is { } file && TryEmpty(file.Path))
        {
            Call(file.Path, "filled the emptied file");
        }
        return path;
    }

    [FiltersArgument("path", "System.IO.File::AppendAll*")]
    public static string? BeforeAppending(string? path, string site)
    {
        if (Track(path, site) is { } file)
        {
            Call(file.Path, "appended to the file");
        }
        return path;
    }

    [FiltersArgument("path", "System.IO.File::Delete")]
    public static string? BeforeDeleting(string? path, string site)
    {
        if (OwnerOf(path, site) is not null && File.Exists(path))
        {
            Call(path, "deleted the file", mayFail: false);
        }
        return path;
    }

    [FiltersArgument("path", FileOpeners, Writer)]
    public static string? BeforeOpening(string? path, string site)
    {
        _opening = Track(path, site);
        return path;
    }

    [FiltersArgument("self", InfoOpeners)]
    public static FileSystemInfo BeforeOpeningInfo(FileSystemInfo info, string site)
    {
        BeforeOpening(info.FullName, site);
        return info;
    }

    /// <summary>Each write to such a file is synced.</summary>
    [FiltersArgument("options", FileOpeners)]
    public static FileOptions OfOptions(FileOptions options)
    {
        if (options.HasFlag(FileOptions.WriteThrough))
        {
            _opening?.Synced = null;
        }
        return options;
    }

    [FiltersArgument("options", InfoOpeners, Writer)]
    public static FileStreamOptions? OfStreamOptions(FileStreamOptions? options)
    {
        OfOptions(options?.Options ?? default);
        return options;
    }

    /// <summary>The call stands for the writes that follow, which may be hidden in any library.</summary>
    [FiltersResult(FileOpeners, InfoOpeners, Writer)]
    public static object AfterOpening(object opened)
    {
        var stream = (opened as StreamWriter)?.BaseStream ?? opened;
        (var file, _opening) = (_opening, null);
        if (file is not null
            && ((stream as FileStream)?.SafeFileHandle ?? stream as SafeFileHandle) is { } handle)
        {
            ByHandle.AddOrUpdate(handle, file);
            try
            {
                Call(file.Path, "wrote to the opened file");
            }
            catch (IOException)
            {
                ((IDisposable)stream).Dispose();
                throw;
            }
        }
        return opened;
    }

    [Intercepts("System.IO.FileStream::Flush", "System.IO.RandomAccess::FlushToDisk")]
    public static object? Sync(MethodBase method, object? self, object?[] arguments)
    {
        var handle = arguments is [true] ? ((FileStream)self!).SafeFileHandle : arguments.FirstOrDefault();
        if (handle is not SafeFileHandle known || !ByHandle.TryGetValue(known, out var file))
        {
            return Probes.Proceed(method, self, arguments);
        }
        (self as FileStream)?.Flush();
        Call(file.Path, "synced the file");
        file.Synced = file.Synced is null ? null : UnsyncedFiles.Read(file.Path);
        return null;
    }

    /// <summary>These sync in a way that cannot be followed, so no tracked file may lose bytes.</summary>
    [Precedes(
        "*::fsync|fdatasync|FSync|FlushFileBuffers",
        "System.IO.MemoryMappedFiles.MemoryMappedFile::CreateFromFile")]
    public static void BeforeNativeSync(string member, string site)
    {
        if (ProcessHost.Current is { Calls.IsLive: true } host)
        {
            UnsyncedFiles.Of(host.Parts).Spare(host.Process.Shard.Id.Node.Value);
        }
    }

    [Intercepts("System.IO.File::Move|Replace")]
    public static object? Move(MethodBase method, object? self, object?[] arguments, string site)
    {
        if (arguments is not [string from, string to, ..] || OwnerOf(from, site) is not { } host)
        {
            return Probes.Proceed(method, self, arguments);
        }

        // The file has been dropped for its move, but a power cut before the move must find it.
        var files = UnsyncedFiles.Of(host.Parts);
        Track(from, site);
        Call(to, "renamed a file to", mayFail: false);
        files.Drop(from);
        Probes.Proceed(method, self, arguments);
        files.OnMoved(from, to);
        return null;
    }

    private static UnsyncedFile? Track(string? path, string site) => OwnerOf(path, site) is { } host
        ? UnsyncedFiles.Of(host.Parts).Track(path!, host.Process.Shard.Id.Node.Value)
        : null;

    /// <summary>Returns null for a package's file, and for one outside the program's machine.</summary>
    private static ProcessHost? OwnerOf(string? path, string site) =>
        ProcessHost.Current is { Calls.IsLive: true } host && ProgramProcess.Current is var process
        && process.Program?.Context.Build is { } build && site.Split(' ')[^1] is var caller
        && build.IsProject(caller) && build.Find(caller) is { IsTestCode: false }
        && path is not null && process.Files.IsOnMachine(path)
            ? host
            : null;

    private static bool TryEmpty(string path)
    {
        try
        {
            File.WriteAllBytes(path, []);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;    // the program's own call throws it again
        }
    }

    private static void Call(string path, string words, bool mayFail = true)
    {
        if (ProcessHost.Current is not { } host)
        {
            return;
        }
        var name = Path.GetFileName(path);
        var target = ServiceCalls.Route($"/{name}")[1..];
        var call = new ServiceCall(host, ServiceCallKind.File, target, $"{words} {name}")
        {
            MayFail = mayFail,
        };
        host.Calls.Begin(call).End(call.Failure is null ? "" : "no space left");
        if (call.Failure is { } failure)
        {
            host.Sleep(failure.After);
            throw new IOException($"No space left on device : '{name}'", NoSpace);
        }
    }
}
