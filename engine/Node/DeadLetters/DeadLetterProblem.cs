using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.DeadLetters;

/// <summary>The reason why an attempt has written no dead letter.</summary>
/// <param name="Words">A clause that states the problem.</param>
/// <param name="Fix">The advice.</param>
/// <param name="Error">The error of the produce, or INVALID_CONFIG. None while the attempt waits.</param>
internal sealed record DeadLetterProblem(string Words, string Fix, ErrorCode Error)
{
    public bool IsOfSize => Error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge;

    /// <summary>Whether only an operator can end the problem.</summary>
    public bool IsLasting =>
        Error is ErrorCode.InvalidConfig or ErrorCode.TopicAuthorizationFailed or ErrorCode.InvalidRecord;

    public static DeadLetterProblem OfConfig(string words, string fix) =>
        new(words, fix, ErrorCode.InvalidConfig);

    public static DeadLetterProblem OfSource(TopicPartition source) => new(
        $"the records of {source} cannot be read",
        "Check its replicas, its disk and the object store",
        ErrorCode.None);

    public static DeadLetterProblem OfProduce(TopicPartition target, ErrorCode error) =>
        new($"a write to {target} fails with {error.KafkaName()}", FixOf(error), error);

    private static string FixOf(ErrorCode error) => error switch
    {
        ErrorCode.TopicAuthorizationFailed => "Allow the brokers' principal to Write to the topic",
        ErrorCode.InvalidRecord => "Give the topic cleanup.policy=delete, because letters may lack a key",
        ErrorCode.InvalidTimestamp => "Correct the clocks, or the topic's message.timestamp.* limits",
        ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge => "Raise the topic's max.message.bytes",
        ErrorCode.KafkaStorageError => "Make room on the disk of the partition's leader, or repair that disk",
        _ => "Check the partition's leader and its in-sync replicas",
    };
}
