using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Net;
using Testbed.Node.Settings;
using Testbed.Runner.Serving;

namespace Testbed.Runner.Migration;

/// <summary>Reads a node's settings as `testbed start` would, and the files that they name.</summary>
internal static class NodeObstacles
{
    private const int MagicPosition = 16;
    private const string Edit = "Change the setting before Testbed starts";

    /// <exception cref="CommandException">The file cannot be read.</exception>
    public static List<Obstacle> Find(string file)
    {
        _ = PropertiesFile.Read("--config", file);
        if (!new StartSettings(file, [], ThisMachine.Variables).TryCollect(out var given, out var problem))
        {
            return [new("setting", file, problem, Edit)];
        }
        var known = given.Select(it => (it.Key, Found: SettingObstacles.Of(file, it.Key, it.Value.Trim())))
            .Where(static it => it.Found is not null)
            .ToList();
        var reading = NodeSettingsReader.Read(given, Environment.MachineName);
        return
        [
            .. known.Select(static it => it.Found!),
            .. reading.Errors.Where(IsNew).Select(it => new Obstacle("setting", file, it, Edit)),
            .. reading.Warnings.Where(IsNew)
                .Select(it => new Obstacle("setting", file, it, "Check that you do not rely on it", false)),
            .. reading.Settings is { } settings ? OfFiles(file, settings) : [],
        ];

        bool IsNew(string text) => !known.Exists(it => text.StartsWith(it.Key, StringComparison.Ordinal));
    }

    private static IEnumerable<Obstacle> OfFiles(string file, NodeSettings settings)
    {
        using var security = new SecurityProvider(static _ => { });
        if (security.Load(settings.Security) is { } error)
        {
            yield return new("setting", file, error.Message, $"{Edit}, or run this check on the node itself");
        }
        foreach (var obstacle in settings.LogDirectories.SelectMany(OfDirectory))
        {
            yield return obstacle;
        }
    }

    private static List<Obstacle> OfDirectory(string path)
    {
        try
        {
            return
            [
                .. Directory.GetDirectories(path, "*-*").Where(HasOldMessages).Select(it => new Obstacle(
                    "message-format",
                    it,
                    "has messages in a format from before Kafka 0.11",
                    "Copy the records to a new topic, or let retention or delete-records remove them")),
            ];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            const string Fix = "Unless the node is new, run this check on it as Kafka's user";
            return [new("unchecked", path, $"the log directory is not checked: {error.Message}", Fix, false)];
        }
    }

    /// <summary>
    /// Formats only rise within a log, so its first batch decides. Preallocated bytes are 0.
    /// </summary>
    private static bool HasOldMessages(string partition)
    {
        var head = new byte[MagicPosition + 1];
        foreach (var segment in Directory.GetFiles(partition, "*.log").Order(StringComparer.Ordinal))
        {
            using var file = File.OpenHandle(segment, share: FileShare.ReadWrite | FileShare.Delete);
            if (RandomAccess.Read(file, head, 0) == head.Length && head.Any(static it => it != 0))
            {
                return head[MagicPosition] < 2;
            }
        }
        return false;
    }
}
