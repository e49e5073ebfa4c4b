using System.Collections.Generic;
using System.Linq;

namespace Testbed.Maintenance.Backups;

/// <summary>The state of a store of backups. <see cref="BackupWriter"/> explains how it changes.</summary>
/// <param name="Backups">The keys of the manifests.</param>
/// <param name="Unfinished">The key of the last progress of a run that has made no backup, or null.</param>
/// <param name="Damaged">The keys of the objects in which a run has found damage.</param>
/// <param name="FirstRun">
/// The run that has written the first catalog, or has replaced a lost one. Objects of earlier runs may be
/// about to be deleted, so no new backup reuses them.
/// </param>
internal sealed record BackupCatalog(
    IReadOnlyList<string> Backups, string? Unfinished, IReadOnlyList<string> Damaged, string? FirstRun)
{
    private const string Format = "testbed-backups";
    private const string Version = "2";

    /// <summary>Returns null if the lines are those of a later release.</summary>
    public static BackupCatalog? TryParse(IEnumerable<string[]> lines) => lines.ToList() is
        [[Format, Version, var first], ["backups", .. var backups], ["unfinished", .. var unfinished],
            ["damaged", .. var damaged]]
        ? new(backups, unfinished.FirstOrDefault(), damaged, first)
        : null;

    public byte[] Write() => BackupText.Write(
    [
        $"{Format} {Version} {FirstRun}",
        string.Join(' ', Backups.Prepend("backups")),
        Unfinished is null ? "unfinished" : $"unfinished {Unfinished}",
        string.Join(' ', Damaged.Prepend("damaged")),
    ]);

    public bool IsReusable(string key) => BackupKeys.RunOf(key) is { } run
        && FirstRun is not null && string.CompareOrdinal(run, FirstRun) >= 0;
}
