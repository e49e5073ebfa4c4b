using System;
using System.IO;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>Classifies file system exceptions and maps them to the engine's I/O status.</summary>
internal static class DiskFailures
{
    public const int WindowsSharingViolation = unchecked((int)0x80070020);

    // If .NET has no specific exception type for an errno, it throws an IOException with errno as HResult.
    private const int SystemFilesErrno = 23;
    private const int ProcessFilesErrno = 24;
    private const int OtherDeviceErrno = 18;
    private const int NoSpaceErrno = 28;
    private const int QuotaErrno = 122;

    // Only EDQUOT has a different number on macOS. On Linux, 69 is not a file error.
    private const int MacQuotaErrno = 69;
    private const int WindowsFiles = unchecked((int)0x80070004);
    private const int WindowsAccessDenied = unchecked((int)0x80070005);
    private const int WindowsDiskFull = unchecked((int)0x80070070);
    private const int WindowsHandleDiskFull = unchecked((int)0x80070027);

    /// <summary>Returns true for exceptions that a file system call can throw in a correct program.</summary>
    public static bool IsFailure(Exception error) =>
        error is IOException or UnauthorizedAccessException or NotSupportedException;

    /// <summary>
    /// Returns true if no file descriptor was free. The call had no effect and can be retried.
    /// </summary>
    public static bool IsLackOfDescriptors(Exception error) =>
        error is IOException { HResult: SystemFilesErrno or ProcessFilesErrno or WindowsFiles };

    /// <summary>
    /// Returns true for EXDEV. A rename fails with it across file systems, and on an overlay file system for
    /// a directory from the container image.
    /// </summary>
    public static bool IsOtherDevice(IOException error) => error.HResult == OtherDeviceErrno;

    /// <summary>
    /// Returns true for a failure that is reported to the engine. A lack of file descriptors is retried
    /// instead.
    /// </summary>
    public static bool IsForEngine(Exception error) => IsFailure(error) && !IsLackOfDescriptors(error);

    /// <summary>Windows reports a denied access also for replacing a file that is open.</summary>
    public static bool IsInUse(Exception error) =>
        OperatingSystem.IsWindows() && error.HResult is WindowsAccessDenied or WindowsSharingViolation;

    public static IoStatus StatusOf(Exception error) => error switch
    {
        FileNotFoundException or DirectoryNotFoundException => IoStatus.NotFound,
        IOException { HResult: NoSpaceErrno or QuotaErrno or MacQuotaErrno
            or WindowsDiskFull or WindowsHandleDiskFull } =>
            IoStatus.NoSpace,
        _ => IoStatus.Failed,
    };
}
