using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Boot;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;
using Testbed.Tests.Engine.Log;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class BootstrapCheckpointTests
{
    [Fact]
    public void A_format_with_only_users_also_names_the_metadata_version_that_Kafka_needs()
    {
        var bench = new LogBench(1);
        var given = new SortedDictionary<string, string> { ["log.dirs"] = "data" };
        var options = new NodeFormatOptions { FirstRecords = [new UserScramCredentialRecord()] };
        var settings = NodeSettingsReader.Read(given, "n1").Settings!;
        Assert.Null(bench.Wait(NodeFormat.Run(bench.Shard, settings, options)));

        var stored = MetadataSnapshot.TryRead(default, bench.Device.Contents("bootstrap.checkpoint")!)!;
        Assert.Equal("metadata.version", Assert.IsType<FeatureLevelRecord>(stored.Records[0]).Name);
        Assert.IsType<UserScramCredentialRecord>(stored.Records[^1]);
    }

    [Fact]
    public void An_unreadable_file_does_not_count_as_missing()
    {
        var faults = new RefusedRequests(IoStatus.Failed, static one => one.Path == "bootstrap.checkpoint");
        Assert.Contains("bootstrap.checkpoint", new NodeBench(1, faults).Outcome!.Value.Problem);
    }
}
