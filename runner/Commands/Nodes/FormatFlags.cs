using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using Testbed.Maintenance.Backups;
using Testbed.Node.Controller;
using Testbed.Operations;
using Testbed.Runner.Commands.Backup;
using Testbed.Runner.Commands.Cluster;
using Testbed.Runner.Commands.Configs;
using Testbed.Runner.Commands.Flags;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Runner.Commands.Nodes;

/// <summary>The flags of `testbed format`, named as in kafka-storage.sh format.</summary>
internal sealed class FormatFlags
{
    private readonly Option<string?> _release = new("--release-version", "-r")
    {
        Description = "The release of Kafka whose feature levels a new cluster gets. Default: 4.3.",
        HelpName = "version",
    };

    private readonly Option<string[]> _features = new("--feature", "-f")
    {
        Description = "Another level for one feature. May be repeated.",
        HelpName = "name=level",
    };

    private readonly TopicChoiceFlags _topics = new();

    private readonly Option<string[]> _emptied = new("--empty-partition")
    {
        Description = "Restores these partitions without their records, as in orders-3.",
        HelpName = "name,...",
    };

    public StartFlags Node { get; } = new();

    public Option<string?> ClusterId { get; } = new("--cluster-id", "-t")
    {
        Description = "The cluster id. Default: cluster.id, or one derived from static voters, or a new one.",
        HelpName = "id",
    };

    public Option<bool> IgnoreFormatted { get; } = new("--ignore-formatted", "-g")
    {
        Description = "Skips directories that are already formatted, instead of failing.",
    };

    public Option<bool> Standalone { get; } = new("--standalone", "-s")
    {
        Description = "Makes this controller the only initial voter. More controllers can be added later.",
    };

    public Option<string?> InitialControllers { get; } = new("--initial-controllers", "-I")
    {
        Description = "The initial voters, as 1@host:9093:DIRECTORY-ID,... Give each voter the same list.",
        HelpName = "list",
    };

    public Option<bool> NoInitialControllers { get; } = new("--no-initial-controllers", "-N")
    {
        Description = "Formats without initial voters, for a node that joins an existing quorum.",
    };

    public Option<bool> AcceptMetadataLoss { get; } = new("--accept-metadata-loss")
    {
        Description = "Formats a voter although it has run in the cluster, and lets it vote at once. "
            + "Metadata that only lost disks had is then lost.",
    };

    public Option<string[]> AddScram { get; } = new("--add-scram", "-S")
    {
        Description = "A user with which a new cluster starts: SCRAM-SHA-512=[name=admin,password=secret]. "
            + "Give each controller the same users.",
        HelpName = "credential",
    };

    public BackupStoreFlags Backup { get; } =
        new("--from-backup", "Fills the node from a backup in this store, as part of a new cluster.");

    public Option<string?> Brokers { get; } = new("--brokers")
    {
        Description = "All brokers of the restored cluster, as in 1,2,3, or with racks 1:east,2:west.",
        HelpName = "ids",
    };

    public RestoreChoice RestoredParts(ParseResult parsed) =>
        new(_topics.Read(parsed), TopicChoiceFlags.NamesOf(parsed, _emptied));

    /// <summary>Returns the credentials of --add-scram as metadata records.</summary>
    public List<IMetadataRecord> Users(ParseResult parsed) =>
        [.. (parsed.GetValue(AddScram) ?? []).Select(text => ScramOption.RecordOf(AddScram.Name, text))];

    /// <summary>Returns the feature levels, with metadata.version first.</summary>
    public IEnumerable<IMetadataRecord> Levels(ParseResult parsed)
    {
        var named = parsed.GetValue(_features)!.Select(KafkaReleases.ParseSupported).ToList();
        var release = parsed.GetValue(_release) ?? KafkaReleases.OfNewCluster;
        var version = KafkaReleases.ParseSupported(
            $"{Features.MetadataVersion}={KafkaReleases.LevelOf(release)}").Level;
        var isDynamic = new Option[] { Standalone, InitialControllers, NoInitialControllers }
            .Any(flag => FlagRules.IsGiven(parsed.CommandResult, flag));
        Require(KafkaReleases.LevelOf("3.9"), isDynamic ? "a dynamic quorum" : null);
        Require(KafkaReleases.LevelOf("3.5"), parsed.GetValue(AddScram) is [_, ..] ? AddScram.Name : null);
        var levels = new OrderedDictionary<string, short>(KafkaReleases.LevelsOf(release)
            .IntersectBy(Features.OfNewCluster.Select(static it => it.Name), static it => it.Feature)
            .Select(static it => KeyValuePair.Create(it.Feature, it.Level)));
        foreach (var (feature, level) in named)
        {
            Require(KafkaReleases.RequiredBy(feature, level) ?? 0, $"{feature}={level}");
            levels[feature] = feature switch
            {
                Features.MetadataVersion => throw Mistake($"--feature {feature}: use --release-version"),
                Features.KraftVersion when isDynamic != (level > 0) => throw Mistake(
                    $"{feature} is 1 with --standalone or --[no-]initial-controllers, and 0 without them"),
                Features.KraftVersion => 0,    // the quorum stores this level itself
                _ => level,
            };
        }
        return levels.Where(static it => it.Value > 0)
            .Select(static it => new FeatureLevelRecord { Name = it.Key, FeatureLevel = it.Value });

        void Require(short lowest, string? subject)
        {
            if (subject is not null && version < lowest)
            {
                var name = KafkaReleases.NameOf(Features.MetadataVersion, lowest);
                throw Mistake($"{subject} needs --release-version {name} or later");
            }
        }

        static CommandException Mistake(string words) => new(words, ExitCode.Usage);
    }

    public void AddTo(Command command)
    {
        Node.AddTo(command);
        command.Add(ClusterId);
        command.Add(IgnoreFormatted);
        command.Add(AddScram);
        command.Add(_release);
        command.Add(_features);
        command.Add(Standalone);
        command.Add(InitialControllers);
        command.Add(NoInitialControllers);
        command.Add(AcceptMetadataLoss);
        Option[] ofRestore = [Backup.Id, Backup.Config, Brokers, _topics.Named, _topics.Excluded, _emptied];
        Array.ForEach([Backup.Url, .. ofRestore], command.Add);
        command.Validators.Add(result =>
        {
            FlagRules.Require(result, Brokers, Backup.Url);
            foreach (var flag in ofRestore)
            {
                FlagRules.Allow(result, flag, Backup.Url);
            }
            foreach (var flag in (Option[])[ClusterId, _release, _features])
            {
                FlagRules.Exclude(result, flag, Backup.Url);
            }
        });
    }
}
