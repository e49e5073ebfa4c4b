using System.Collections.Generic;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>The procedures, their scripts and the backups, on real processes.</summary>
public sealed class ProcedureTests
{
    [LongFact]
    public async Task Each_procedure_keeps_all_records_and_offsets() => Assert.Equal(
        ["rolling-upgrade", "add-node", "remove-node", "replace-disk", "backup and restore"],
        await Run("maintain"));

    [FactWith(Need.Long)]
    public async Task A_controller_that_returns_with_an_empty_disk_is_reported() =>
        Assert.Equal(["a lost vote is reported"], await Run("separate"));

    [FactWith(Need.Long | Need.Mount | Need.Kcat)]
    public async Task The_procedures_keep_all_features_and_run_despite_the_problems_that_they_mend() =>
        Assert.Equal(
            [
                "start", "a restart while the store fails", "a broker repairs its replicas",
                "a restart with a full disk", "a new node replaces a full one", "replace-disk",
                "backup and restore",
            ],
            await Run("features"));

    [FactWith(Need.Long | Need.JavaTools)]
    public async Task MirrorMaker_brings_topics_and_offsets_from_Kafka() =>
        Assert.Equal(["mirror-from-kafka"], await Run("mirror", KafkaLauncher.Path!));

    [LongFact]
    public async Task A_copier_goes_on_exactly_once_after_a_live_backup_is_restored_on_five_nodes() =>
        Assert.Equal(
            ["two backups", "another moment is refused", "all is kept", "each input once", "damage is found"],
            await OperationScript.Run("backup.sh"));

    [FactWith(Need.Long | Need.Kcat)]
    public async Task A_compacted_topic_with_transactions_is_restored_under_a_new_name() => Assert.Equal(
        ["the same records at the same offsets", "the same groups and settings"],
        await OperationScript.Run("topic-restore.sh"));

    [LongFact]
    public async Task A_later_backup_keeps_no_record_that_the_cluster_no_longer_has() => Assert.Equal(
        [
            "a purged key stays deleted", "a cluster that went back is copied again",
            "the same last batch hides no other record",
        ],
        await OperationScript.Run("later-backups.sh"));

    private static Task<IEnumerable<string>> Run(params string[] arguments) =>
        OperationScript.Run("procedures.sh", arguments);
}
