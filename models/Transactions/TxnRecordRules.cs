using static Testbed.Models.Transactions.ModelTxnStatus;

namespace Testbed.Models.Transactions;

/// <summary>
/// The legal sequences of records for one transactional id. "Idle" is Empty, CompleteCommit or CompleteAbort.
/// <code>
/// from            to              producer id and epoch
/// no record       Empty           a new id
/// idle            Empty           epoch + 1, or a new id with epoch 0
/// idle, Ongoing   Ongoing         unchanged
/// Ongoing         PrepareCommit   epoch + 1 with version 2, otherwise unchanged
/// Ongoing         PrepareAbort    epoch + 1; below version 2 also unchanged
/// idle            PrepareAbort    epoch + 1, only with version 2 and without partitions
/// PrepareX        CompleteX       unchanged, or the Prepare record's next id with epoch 0
/// idle            tombstone
/// </code>
/// </summary>
internal static class TxnRecordRules
{
    public static bool IsIdle(ModelTxnStatus status) => status is Empty or CompleteCommit or CompleteAbort;

    /// <summary>Returns the rule that the record breaks, or null.</summary>
    public static string? Judge(ModelTxnRecord? before, ModelTxnRecord after)
    {
        if (!CanFollow(before?.Status, after))
        {
            return "the coordinator has no such transition";
        }
        var isEmptyAbort = after.Status == PrepareAbort && before?.Status != Ongoing;
        if (!after.Partitions.IsEmpty && (IsIdle(after.Status) || isEmptyAbort))
        {
            return "the record has partitions without an open transaction";
        }
        if (after.Status is Empty or Ongoing && after.ProducerEpoch == short.MaxValue)
        {
            return "the last epoch is reserved for markers";
        }
        return before is null ? null : JudgeEpoch(before, after);
    }

    private static bool CanFollow(ModelTxnStatus? before, ModelTxnRecord after) => before switch
    {
        null => after.Status == Empty,
        Ongoing => after.Status is Ongoing or PrepareCommit or PrepareAbort,
        PrepareCommit => after.Status == CompleteCommit,
        PrepareAbort => after.Status == CompleteAbort,
        _ => after.Status is Empty or Ongoing || (after.Status == PrepareAbort && after.IsVersion2),
    };

    private static string? JudgeEpoch(ModelTxnRecord before, ModelTxnRecord after)
    {
        var isSameId = after.ProducerId == before.ProducerId;
        var isUnchanged = isSameId && after.ProducerEpoch == before.ProducerEpoch;
        var isBumped = isSameId && after.ProducerEpoch == before.ProducerEpoch + 1;
        var isRenewed = !isSameId && after.ProducerEpoch == 0;
        return after.Status switch
        {
            Empty => isBumped || isRenewed
                ? null
                : "InitProducerId must issue the next epoch, or a new producer id with epoch 0",
            PrepareCommit or PrepareAbort when after.IsVersion2 =>
                isBumped ? null : "transaction version 2 must bump the epoch by one",
            PrepareAbort => isUnchanged || isBumped ? null : "an abort must keep the epoch or bump it by one",
            CompleteCommit or CompleteAbort when !before.NextProducerId.IsNone =>
                isRenewed && after.ProducerId == before.NextProducerId
                    ? null
                    : $"the record must have the next producer id {before.NextProducerId} and epoch 0",
            _ => isUnchanged ? null : "the producer id and the epoch must not change",
        };
    }
}
