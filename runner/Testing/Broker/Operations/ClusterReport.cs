using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>Describes what the brokers have seen of a test. It also works while brokers are down.</summary>
internal sealed class ClusterReport(BrokerSet brokers, TestAdmin admin, ProxyOptions proxies)
{
    /// <summary>A failed test should not wait long for a coordinator that it has paused.</summary>
    private const long StepMs = 3_000;

    private const int GroupsMax = 20;

    private TrafficJournal Journal => proxies.Journal!;

    public async Task<string> Write(bool keepsData)
    {
        var text = new StringBuilder("Testbed's brokers have seen this:\n");
        Add("Brokers", [string.Join(", ", brokers.All.Select(StateOf))]);
        if (DescribeSettings().ToList() is [_, ..] doubts)
        {
            Add("Settings", doubts);
        }
        if (Journal.Emptied is [_, ..] emptied)
        {
            Add("Cleaning", [$"it has deleted the earlier records of {string.Join(", ", emptied)}"]);
        }
        Add("Refused requests", Journal.Refusals);
        Add("Faults", [.. Journal.Faults, .. proxies.Rules.DescribeUnused()]);
        Add("Groups", await DescribeGroups().ConfigureAwait(false));
        if (keepsData)
        {
            Add("Data", [CopyData()]);
        }
        return text.ToString().TrimEnd();

        void Add(string heading, List<string> lines)
        {
            text.Append("  ").Append(heading).Append(lines.Count == 0 ? ": none\n" : ":\n");
            lines.ForEach(line => text.Append("    ").Append(line).Append('\n'));
        }
    }

    private static string StateOf(TestBroker broker) => broker.Failure is { } failure
        ? $"{broker.Id} has stopped by itself ({failure})"
        : $"{broker.Id} is {broker.State}";

    private static string Describe(GroupMemberDescription member) =>
        $"  the client {member.ClientId} has "
        + (member.Assignment.Count == 0 ? "no partitions" : string.Join(", ", member.Assignment));

    private static void Copy(DirectoryInfo from, string to)
    {
        PrivateFiles.CreateFolder(to);
        foreach (var entry in from.GetFileSystemInfos())
        {
            try
            {
                if (entry is DirectoryInfo folder)
                {
                    Copy(folder, Path.Combine(to, folder.Name));
                }
                else if (entry.Name != ".lock")
                {
                    const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;
                    using var source = File.Open(entry.FullName, FileMode.Open, FileAccess.Read, Shared);
                    using var target = PrivateFiles.Create(Path.Combine(to, entry.Name));
                    source.CopyTo(target);
                }
            }
            catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
            {
                // The running broker has deleted it meanwhile.
            }
        }
    }

    private IEnumerable<string> DescribeSettings() =>
        from name in TestSettings.ReplicationFactors
        let factor = brokers.All[0].Settings.Values.Int(name)
        where factor > brokers.All.Count
        select $"{name}={factor} needs more brokers than the cluster has, so such topics cannot be created";

    private string CopyData()
    {
        try
        {
            var folder = Directory.CreateTempSubdirectory("testbed-kept-").FullName;
            foreach (var broker in brokers.All)
            {
                Copy(new DirectoryInfo(broker.Directory), Path.Combine(folder, $"{broker.Id}"));
            }
            return $"A copy of each broker's files is in {folder}. "
                + "To see the records of a partition's folder, use testbed log dump --records.";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"It could not be kept: {error.Message}";
        }
    }

    private async Task<List<string>> DescribeGroups()
    {
        try
        {
            return await admin.Run(DescribeGroups).ConfigureAwait(false);
        }
        catch (TestClusterException error)
        {
            return [$"They are unknown. {error.Message}"];
        }
    }

    /// <summary>Leaves out the empty groups of earlier tests.</summary>
    private async EngineTask<List<string>> DescribeGroups(ClusterClient cluster)
    {
        var (listed, silent) = await ServedGroups.List(cluster, brokers, StepMs);
        var groups = listed.Where(it => it.State != "Empty" || Journal.HasGroup(it.Id))
            .OrderByDescending(it => Journal.HasGroup(it.Id))
            .ToList();
        var lines = new List<string>();
        foreach (var listing in groups.Take(GroupsMax))
        {
            var taken = await GroupSnapshot.Take(cluster, listing, StepMs);
            if (!taken.IsOk)
            {
                lines.Add($"{listing.Id} cannot be described ({taken.Error.KafkaName()})");
                continue;
            }
            var lag = await taken.Value.DescribeLag(cluster, StepMs);
            var group = taken.Value.Group;
            lines.Add($"{group.Id} is {group.State}" + (lag.Count == 0 ? ", and has no lag" : ""));
            lines.AddRange(group.Members.Select(Describe));
            lines.AddRange(lag.Select(static it => $"  {it}"));
        }
        if (groups.Count > GroupsMax)
        {
            lines.Add($"{groups.Count - GroupsMax} more are left out");
        }
        return [.. lines, .. silent.Select(static id => $"groups of broker {id} may be missing")];
    }
}
