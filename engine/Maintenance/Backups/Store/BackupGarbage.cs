using System;
using System.Collections.Generic;

namespace Testbed.Maintenance.Backups;

/// <summary>Decides which objects a run may delete, after all backups of its catalog are marked.</summary>
/// <param name="run">The run that deletes. The objects of later runs stay.</param>
/// <param name="takesFormer">
/// False to leave the objects of release 7, whose jobs take no lease and may be writing them.
/// </param>
internal sealed class BackupGarbage(string run, bool takesFormer)
{
    private readonly HashSet<string> _needed = new(StringComparer.Ordinal);
    private string _unknownRun = "";    // the packs up to this run may belong to an unreadable manifest
    private bool _takesFormer = takesFormer;

    public void Mark(string key) => _needed.Add(key);

    /// <summary>Marks a manifest with its objects, or if it is null with all that it could have.</summary>
    public void Mark(string key, BackupManifest? manifest)
    {
        Mark(key);
        foreach (var range in manifest?.Ranges ?? [])
        {
            Mark(range.Key);
        }
        if (manifest is null)
        {
            var own = BackupKeys.RunOf(key);
            _takesFormer &= own is not null;
            _unknownRun = string.CompareOrdinal(own, _unknownRun) > 0 ? own! : _unknownRun;
        }
    }

    public bool Has(string key) => !_needed.Contains(key) && (BackupKeys.RunOf(key) is { } writer
        ? string.CompareOrdinal(writer, run) <= 0 && !MayBeNeeded(key, writer)
        : _takesFormer && BackupKeys.IsFormerObject(key));

    private bool MayBeNeeded(string key, string writer) =>
        BackupKeys.IsIn(key, BackupKeys.Packs) && string.CompareOrdinal(writer, _unknownRun) <= 0;
}
