using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Applies ACL, credential and quota records to a metadata image, and builds quota records.
/// </summary>
internal static class SecurityRecords
{
    public const string UserType = "user";
    public const string ClientIdType = "client-id";
    public const string IpType = "ip";

    private static ImmutableSortedDictionary<string, double> NoQuotas { get; } =
        ImmutableSortedDictionary.Create<string, double>(StringComparer.Ordinal);

    public static void Apply(MetadataImage image, IMetadataRecord record)
    {
        var security = image.Security;
        switch (record)
        {
            case ClientQuotaRecord quota:
                Apply(image, quota);
                break;
            case AccessControlEntryRecord entry:
                image.Acls = Without(image, entry.Id).With(entry);
                var entries = security.AccessControlEntries.SetItem(entry.Id, entry);
                image.Security = security with { AccessControlEntries = entries };
                break;
            case RemoveAccessControlEntryRecord removed:
                image.Acls = Without(image, removed.Id);
                var rest = security.AccessControlEntries.Remove(removed.Id);
                image.Security = security with { AccessControlEntries = rest };
                break;
            case UserScramCredentialRecord credential:
                var user = new ScramUser(credential.Name, credential.Mechanism);
                var credentials = security.ScramCredentials.SetItem(user, credential);
                image.Security = security with { ScramCredentials = credentials };
                break;
            case RemoveUserScramCredentialRecord removed:
                var left = security.ScramCredentials.Remove(new ScramUser(removed.Name, removed.Mechanism));
                image.Security = security with { ScramCredentials = left };
                break;
            case DelegationTokenRecord token:
                var tokens = security.DelegationTokens.SetItem(token.TokenId, token);
                image.Security = security with { DelegationTokens = tokens };
                break;
            case RemoveDelegationTokenRecord removed:
                image.Security = security with
                {
                    DelegationTokens = security.DelegationTokens.Remove(removed.TokenId),
                };
                break;
            default:
                break;
        }
    }

    public static ClientQuotaRecord Write(
        QuotaEntity entity, string key, double value, bool isRemoved = false)
    {
        var record = new ClientQuotaRecord { Key = key, Value = value, Remove = isRemoved };
        AddPart(record, UserType, entity.User);
        AddPart(record, ClientIdType, entity.ClientId);
        AddPart(record, IpType, entity.Ip);
        return record;
    }

    private static AclTable Without(MetadataImage image, Uuid id) =>
        image.Security.AccessControlEntries.Find(id) is { } known ? image.Acls.Without(known) : image.Acls;

    private static void AddPart(ClientQuotaRecord record, string type, string? name)
    {
        if (name is not null)
        {
            record.Entity.Add(new ClientQuotaRecordEntityData
            {
                EntityType = type,
                EntityName = name == QuotaEntity.Default ? null : name,
            });
        }
    }

    private static void Apply(MetadataImage image, ClientQuotaRecord record)
    {
        var entity = Read(record.Entity);
        var before = image.Quotas.Find(entity) ?? NoQuotas;
        var after = record.Remove ? before.Remove(record.Key) : before.SetItem(record.Key, record.Value);
        image.Quotas = after.IsEmpty ? image.Quotas.Remove(entity) : image.Quotas.SetItem(entity, after);
    }

    private static QuotaEntity Read(List<ClientQuotaRecordEntityData> parts)
    {
        var entity = default(QuotaEntity);
        foreach (var part in parts)
        {
            var name = part.EntityName ?? QuotaEntity.Default;
            entity = part.EntityType switch
            {
                UserType => entity with { User = name },
                ClientIdType => entity with { ClientId = name },
                _ => entity with { Ip = name },
            };
        }
        return entity;
    }
}
