using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using Testbed.Net;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Operations.Stores;
using Testbed.Runner.Commands.Flags;

namespace Testbed.Runner.Commands.Backup;

/// <summary>The flags that name a store of backups.</summary>
internal sealed class BackupStoreFlags(string name, string description)
{
    public Option<string?> Url { get; } = new(name)
    {
        Description = $"{description} It is a folder, or s3://bucket/prefix.",
        HelpName = "store",
    };

    public Option<string?> Config { get; } = new PathOption<string?>("--store-config")
    {
        Description = "A file with the remote.log.storage.s3.* settings for the store.",
        HelpName = "file",
    };

    public Option<string?> Id { get; } = new("--backup")
    {
        Description = "The backup, as `testbed backup list` names it. Default: the newest.",
        HelpName = "id",
    };

    public StoreAccess Access(ParseResult parsed)
    {
        var text = parsed.GetValue(Url);

        // Without its value, the flag takes the next flag for it.
        if (string.IsNullOrWhiteSpace(text) || text.StartsWith("--", StringComparison.Ordinal)
            || (text.Contains("://") && !text.StartsWith("s3://", StringComparison.OrdinalIgnoreCase)
                && !text.StartsWith("file:///", StringComparison.OrdinalIgnoreCase)))
        {
            throw new CommandException($"{name}: name a folder, or s3://bucket/prefix", ExitCode.Usage);
        }
        var url = text.Contains("://") ? text : UrlOf(Path.GetFullPath(text));
        var warnings = new List<string>();
        var access = StoreSession.Read(
            url, ClusterTarget.ReadSettings(Config.Name, parsed.GetValue(Config)), warnings);
        warnings.ForEach(parsed.Warn);
        return access;
    }

    private static string UrlOf(string folder) => $"file:///{Uri.EscapeDataString(folder.TrimStart('/'))}";
}
