using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Replaces the members of Confluent.Kafka that work only with its own clients and handles.
/// </summary>
internal static class ClientExtensionShims
{
    // Confluent's own methods throw for every other class, including a wrapper.
    [Replaces(typeof(IAdminClientExtensions))]
    public static Task<DescribeTopicsResult> DescribeTopicsAsync(
        IAdminClient client, TopicCollection topics, DescribeTopicsOptions? options) =>
        CallsOf(client)?.DescribeTopics(topics, options ?? new())
            ?? client.DescribeTopicsAsync(topics, options);

    [Replaces(typeof(IAdminClientExtensions))]
    public static Task<DescribeClusterResult> DescribeClusterAsync(
        IAdminClient client, DescribeClusterOptions? options) =>
        CallsOf(client)?.DescribeCluster(options ?? new()) ?? client.DescribeClusterAsync(options);

    [Replaces(typeof(IAdminClientExtensions))]
    public static Task<ListOffsetsResult> ListOffsetsAsync(
        IAdminClient client, IEnumerable<TopicPartitionOffsetSpec> specs, ListOffsetsOptions? options) =>
        CallsOf(client)?.ListOffsets(specs, options ?? new()) ?? client.ListOffsetsAsync(specs, options);

    [Replaces(typeof(IAdminClientExtensions))]
    public static Task<ElectLeadersResult> ElectLeadersAsync(
        IAdminClient client,
        ElectionType type,
        IEnumerable<TopicPartition>? partitions,
        ElectLeadersOptions? options) =>
        CallsOf(client)?.ElectLeaders(type, partitions)
            ?? client.ElectLeadersAsync(type, partitions, options);

    [Replaces(typeof(IConsumerExtensions))]
    public static TopicPartitionOffset PositionTopicPartitionOffset<TKey, TValue>(
        IConsumer<TKey, TValue> consumer, TopicPartition partition) =>
        ((UntypedConsumer)SimulatedClient.OwnerOf(consumer.Handle)).PositionOf(partition);

    [Replaces(typeof(ClientExtensions))]
    public static string? ClusterId(IClient client, TimeSpan timeout)
    {
        var link = SimulatedClient.OwnerOf(client.Handle).Link;
        var deadline = link.Enter(timeout);
        return link.Process.Call(() => link.FindClusterId(deadline));
    }

    [Replaces(typeof(ClientExtensions))]
    public static void OAuthBearerSetToken(
        IClient client,
        string token,
        long lifetimeMs,
        string principal,
        IDictionary<string, string>? extensions)
    {
        ArgumentNullException.ThrowIfNull(token);
        var link = WithOAuth(client);
        if (lifetimeMs <= link.Shard.WallMs || extensions?.ContainsKey("auth") == true)
        {
            throw Errors.Invalid(
                $"The token of {principal} has expired, or has the reserved extension `auth`.");
        }
        link.Login.SetToken(token, lifetimeMs - link.Shard.WallMs);
    }

    [Replaces(typeof(ClientExtensions))]
    public static void OAuthBearerSetTokenFailure(IClient client, string error)
    {
        ArgumentException.ThrowIfNullOrEmpty(error);
        WithOAuth(client).Login.OnRefreshFailed(error);
    }

    [Replaces(typeof(Handle))]
    public static bool get_IsInvalid(Handle self) => SimulatedClient.Find(self) is null && self.IsInvalid;

    private static AdminCalls? CallsOf(IAdminClient client) => (client as SimulatedAdmin)?.Calls;

    private static ClientLink WithOAuth(IClient client)
    {
        var link = SimulatedClient.OwnerOf(client.Handle).Link;
        link.Enter();
        return link.Login.UsesOAuth
            ? link
            : throw Errors.Exception(
                ErrorCode.Local_State, "The client is not configured for SASL/OAUTHBEARER.");
    }
}
