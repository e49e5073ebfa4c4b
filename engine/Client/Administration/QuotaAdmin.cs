using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>Reads and changes client quotas. The requests go to any broker.</summary>
internal sealed class QuotaAdmin(ClusterClient cluster)
{
    // The MatchType values of DescribeClientQuotas.
    private const sbyte Exactly = 0;
    private const sbyte Default = 1;
    private const sbyte Any = 2;

    /// <summary>
    /// Describes the quotas of the entities that match all given components (user, client-id or ip) and have
    /// no other component.
    /// </summary>
    public async EngineTask<AdminResult<IReadOnlyList<EntityQuotas>>> Describe(
        IReadOnlyList<QuotaPart> entity, long timeoutMs)
    {
        var request = new DescribeClientQuotasRequest { Strict = true };
        foreach (var part in entity)
        {
            request.Components.Add(new DescribeClientQuotasRequestComponentData
            {
                EntityType = part.Type,
                MatchType = part.IsAny ? Any : part.Name is null ? Default : Exactly,
                Match = part.Name,
            });
        }
        var outcome = await cluster.SendToAny<DescribeClientQuotasResponse>(
            request, new RequestOptions(timeoutMs), isRepeatable: true);
        if (!outcome.TryResponse(out var response))
        {
            return AdminResult<IReadOnlyList<EntityQuotas>>.NoResponse(outcome);
        }
        return response.ErrorCode == ErrorCode.None
            ? AdminResult<IReadOnlyList<EntityQuotas>>.Ok([.. (response.Entries ?? []).Select(Read)])
            : AdminResult<IReadOnlyList<EntityQuotas>>.Refused(response.ErrorCode, response.ErrorMessage);
    }

    /// <summary>Applies all of the changes, or none. On success, the value is the given entity.</summary>
    public async EngineTask<AdminResult<IReadOnlyList<QuotaPart>>> Alter(
        IReadOnlyList<QuotaPart> entity, IReadOnlyList<QuotaChange> changes, long timeoutMs)
    {
        var entry = new AlterClientQuotasRequestEntryData();
        foreach (var part in entity)
        {
            entry.Entity.Add(new AlterClientQuotasRequestEntityData
            {
                EntityType = part.Type,
                EntityName = part.Name,
            });
        }
        foreach (var change in changes)
        {
            entry.Ops.Add(new AlterClientQuotasRequestOpData
            {
                Key = change.Name,
                Value = change.Value ?? 0,
                Remove = change.Value is null,
            });
        }
        var outcome = await cluster.SendToAny<AlterClientQuotasResponse>(
            new AlterClientQuotasRequest { Entries = [entry] },
            new RequestOptions(timeoutMs),
            isRepeatable: false);
        if (!outcome.TryResponse(out var response))
        {
            return AdminResult<IReadOnlyList<QuotaPart>>.NoResponse(outcome);
        }
        var result = response.Entries[0];
        return result.ErrorCode == ErrorCode.None
            ? AdminResult<IReadOnlyList<QuotaPart>>.Ok(entity)
            : AdminResult<IReadOnlyList<QuotaPart>>.Refused(result.ErrorCode, result.ErrorMessage);
    }

    private static EntityQuotas Read(DescribeClientQuotasResponseEntryData entry) => new(
        entry.Entity.ConvertAll(static part => new QuotaPart(part.EntityType, part.EntityName)),
        entry.Values.ConvertAll(static value => KeyValuePair.Create(value.Key, value.Value)));
}

/// <summary>One component of a quota entity (KIP-546).</summary>
/// <param name="Type">The entity type: user, client-id or ip.</param>
/// <param name="Name">
/// The entity name, or null for the default, which applies to entities without quotas of their own.
/// </param>
public readonly record struct QuotaPart(string Type, string? Name)
{
    /// <summary>Matches any name in a describe request. <see cref="Name"/> is then null.</summary>
    public bool IsAny { get; init; }
}

/// <summary>A change to one quota. A null value removes the quota.</summary>
public readonly record struct QuotaChange(string Name, double? Value);

/// <summary>The quotas of a user, a client id, a pair of both, or an IP address, in response order.</summary>
public sealed record EntityQuotas(
    IReadOnlyList<QuotaPart> Entity, IReadOnlyList<KeyValuePair<string, double>> Quotas);
