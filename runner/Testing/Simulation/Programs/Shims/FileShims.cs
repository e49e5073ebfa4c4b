using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.IO;
using System.Linq;
using System.Reflection;
using Microsoft.Win32.SafeHandles;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Leads the paths of a program to its machine's files. See <see cref="ProgramFiles"/>.</summary>
internal static class FileShims
{
    private const string Archives = "System.IO.Compression.ZipFile*|System.Formats.Tar.*::*";
    private const string Infos = "System.IO.FileSystemInfo|System.IO.FileInfo|System.IO.DirectoryInfo";

    private static ProgramFiles Files => ProgramProcess.Current.Files;

    private static bool IsSimulated => ProgramProcess.Current.HasHost;

    [FiltersArgument(
        "path|sourceFileName",
        "System.IO.File::Exists|Get*|OpenRead|OpenText|Read*|Copy",
        "System.IO.Directory|System.IO.Path::Exists|Get*Time*",
        "System.IO.StreamReader::.ctor")]
    [FiltersArgument(
        "uri|inputUri|filename|fileName|path|*FilePath",
        "System.Xml.Linq.*|System.Xml.XmlDocument|System.Xml.XmlReader::Load|Create",
        "System.Security.Cryptography.X509Certificates.*::.ctor|*File")]
    [FiltersArgument("source*Name", Archives)]
    public static string? ToRead(string? path) => IsSimulated && IsValid(path) ? Files.ToRead(path) : path;

    [FiltersArgument(
        "path|*FileName|*DirName",
        "System.IO.File::Append*|Create*|Delete|Move|OpenWrite|Replace|Set*|Write*",
        "System.IO.Directory::CreateDirectory|CreateSymbolicLink|Delete|Move|Set*Time*",
        "System.IO.StreamWriter::.ctor",
        $"{Infos}::CopyTo|MoveTo|Replace",
        "System.IO.MemoryMappedFiles.MemoryMappedFile::CreateFromFile",
        "RocksDbSharp.RocksDb::Open*|*ListColumnFamilies")]
    [FiltersArgument(
        "dest*Name|archiveFileName|outputFileName|fileName|filename",
        "System.IO.File::Copy",
        Archives,
        "System.Xml.*::Save|Create")]
    public static string? ToWrite(string? path) => IsSimulated && IsValid(path) ? Files.ToWrite(path) : path;

    [FiltersArgument("path|fileName", $"{Infos}::.ctor")]
    public static string? ToFull(string? path) =>
        IsSimulated && IsValid(path) ? DirectoryShims.GetFullPath(path) : path;

    /// <summary>An info keeps the path that the program knows. Each use goes to the machine's file.</summary>
    [FiltersArgument(
        "self", $"{Infos}::get_Exists|get_Length|get_Attributes|get_*Time*|OpenRead|OpenText|CopyTo")]
    public static FileSystemInfo ToRead(FileSystemInfo info) => At(info, ToRead(info.FullName)!);

    [FiltersArgument("self", $"{Infos}::set_*|Append*|Create*|Delete|MoveTo|Open|OpenWrite|Replace")]
    public static FileSystemInfo ToWrite(FileSystemInfo info) => At(info, ToWrite(info.FullName)!);

    [Intercepts("System.IO.FileStream::.ctor", "System.IO.File::Open|OpenHandle")]
    public static object? Open(MethodBase method, object? self, object?[] arguments, string site)
    {
        var onlyReads = arguments.Any(static one => one is FileStreamOptions { Access: FileAccess.Read })
            || (arguments.Contains(FileAccess.Read) && arguments.Contains(FileMode.Open));
        if (arguments[0] is not string path || onlyReads)
        {
            arguments[0] = arguments[0] is string read ? ToRead(read) : arguments[0];
            return Probes.Proceed(method, self, arguments);
        }
        arguments[0] = WriteShims.BeforeOpening(ToWrite(path), site);
        WriteShims.OfOptions(arguments.OfType<FileOptions>().FirstOrDefault());
        WriteShims.OfStreamOptions(arguments.OfType<FileStreamOptions>().FirstOrDefault());
        return WriteShims.AfterOpening(Track(Probes.Proceed(method, self, arguments)!));
    }

    /// <summary>Gets the path that the filters have chosen. Other files date from the run's start.</summary>
    [Intercepts("System.IO.File|System.IO.Directory::?et*Time*", $"{Infos}::?et_*Time*")]
    public static object? Time(MethodBase method, object? self, object?[] arguments)
    {
        var path = (self as FileSystemInfo)?.FullName ?? arguments[0] as string;
        if (!IsSimulated || !Path.Exists(path))
        {
            return Probes.Proceed(method, self, arguments);
        }
        var host = ProgramProcess.Current.Host;
        var key = (path, method.Name.Contains("Creation", StringComparison.Ordinal));
        var start = DateTime.UnixEpoch.AddMilliseconds(host.World.Options.StartWallMs);
        return arguments is [.., DateTime given]
            ? ProgramRun.Of(host.Parts).FileTimes[key] = given
            : ProgramRun.Of(host.Parts).FileTimes.GetValueOrDefault(key, start);
    }

    /// <summary>A crash closes the file, and loses what the program has not flushed.</summary>
    [FiltersResult(
        "System.IO.FileStream|System.IO.StreamWriter|System.IO.StreamReader::.ctor",
        "System.IO.File|System.IO.FileInfo::Open*|Create|CreateText|AppendText")]
    [SuppressMessage("Usage", "CA1816", Justification = "A finalizer would flush for a dead process.")]
    public static object Track(object opened)
    {
        var inner = (opened as StreamWriter)?.BaseStream ?? (opened as StreamReader)?.BaseStream ?? opened;
        if (IsSimulated && ((inner as FileStream)?.SafeFileHandle ?? inner as SafeFileHandle) is { } handle)
        {
            GC.SuppressFinalize(inner);
            Files.CloseAtEnd(handle);
        }
        return opened;
    }

    /// <summary>These objects hide their open file, which Windows would not let a new start delete.</summary>
    [FiltersResult("System.IO.Compression.ZipFile::Open|OpenRead", "System.IO.File::ReadLines")]
    public static object TrackInner(object owner)
    {
        owner.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Select(one => one.GetValue(owner)).OfType<object>().ToList().ForEach(static one => Track(one));
        return owner;
    }

    /// <summary>The runtime answers for an invalid path as it always does.</summary>
    private static bool IsValid([NotNullWhen(true)] string? path) => path is [_, ..] && !path.Contains('\0');

    private static FileSystemInfo At(FileSystemInfo info, string path) =>
        path == info.FullName ? info : info is FileInfo ? new FileInfo(path) : new DirectoryInfo(path);
}
