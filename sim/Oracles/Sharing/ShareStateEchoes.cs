using System;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a share coordinator's result names the requested partition. Its caller would hide a wrong name
/// behind retries.
/// </summary>
internal static class ShareStateEchoes
{
    /// <summary>Returns the check of the response, if the request is about one share partition.</summary>
    public static Action<IResponse>? CheckOf(ShareBroker broker, IRequest request) =>
        PartitionOf(request) is not { } asked ? null : response => broker.Same(
            SharePromises.Response, $"the result of {request.ApiKey}", asked, PartitionOf(response) ?? asked);

    private static (Uuid Topic, int Index)? PartitionOf(IRequest request) => request switch
    {
        InitializeShareGroupStateRequest { Topics: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        ReadShareGroupStateRequest { Topics: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        ReadShareGroupStateSummaryRequest { Topics: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        WriteShareGroupStateRequest { Topics: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        DeleteShareGroupStateRequest { Topics: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        _ => null,
    };

    private static (Uuid Topic, int Index)? PartitionOf(IResponse response) => response switch
    {
        InitializeShareGroupStateResponse { Results: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        ReadShareGroupStateResponse { Results: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        ReadShareGroupStateSummaryResponse { Results: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        WriteShareGroupStateResponse { Results: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        DeleteShareGroupStateResponse { Results: [{ Partitions: [var it] } topic] } =>
            (topic.TopicId, it.Partition),
        _ => null,
    };
}
