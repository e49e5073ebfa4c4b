using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Testbed.Net;

/// <summary>
/// Creates files and folders for credentials or records, which the machine's other users must not read. The
/// owner's group may, so that a backup can. On Windows they inherit the rights of their folder.
/// </summary>
internal static class PrivateFiles
{
    private const UnixFileMode OfFile =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
    private const UnixFileMode OfFolder = OfFile | UnixFileMode.UserExecute | UnixFileMode.GroupExecute;

    private const UnixFileMode OfOthers =
        UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Returns the folder's full path. An existing folder keeps its mode.</summary>
    public static string CreateFolder(string path) => OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path).FullName
        : Directory.CreateDirectory(path, OfFolder).FullName;

    /// <summary>Opens a new or emptied file. An existing file keeps its mode.</summary>
    public static FileStream Create(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OfFile;
        }
        return new FileStream(path, options);
    }

    /// <summary>Writes UTF-8 without a byte order mark.</summary>
    public static StreamWriter CreateText(string path) => new(Create(path));

    public static void WriteText(string path, string text)
    {
        using var file = CreateText(path);
        file.Write(text);
    }

    /// <summary>
    /// Replaces a user's file whole or not at all. It keeps its mode, and a link stays a link.
    /// </summary>
    public static void Rewrite(string path, byte[] content)
    {
        var exists = File.Exists(path);
        var target = (exists ? File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName : null)
            ?? path;
        var temporary = $"{target}.{Environment.ProcessId}.tmp";
        try
        {
            if (exists)
            {
                File.Copy(target, temporary);    // with its mode
            }
            File.WriteAllBytes(temporary, content);
            File.Move(temporary, target, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
    }

    /// <summary>Closes a folder to other users, if this user owns it.</summary>
    public static void Close(string folder)
    {
        try
        {
            if (!OperatingSystem.IsWindows()
                && File.GetUnixFileMode(folder) is var mode && (mode & OfOthers) != UnixFileMode.None)
            {
                File.SetUnixFileMode(folder, mode & ~OfOthers);
            }
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            // The root of a volume often belongs to root. CloseNewFiles protects what is written there.
        }
    }

    /// <summary>Closes all that this process creates from now on, and keeps a stricter umask.</summary>
    public static void CloseNewFiles()
    {
        if (!OperatingSystem.IsWindows())
        {
            _ = umask(umask((int)OfOthers) | (int)OfOthers);
        }
    }

    [UnsupportedOSPlatform("windows")]
    [DllImport("libc")]
    private static extern int umask(int mask);
}
