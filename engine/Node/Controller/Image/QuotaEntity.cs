using System;

namespace Testbed.Node.Controller;

/// <summary>
/// A client quota entity (KIP-546): a user, a client id, both, or an IP address. A null component is not part
/// of the entity, and an empty name means the default entity.
/// </summary>
public readonly record struct QuotaEntity(string? User, string? ClientId, string? Ip)
    : IComparable<QuotaEntity>
{
    /// <summary>
    /// The name of the default entity, which applies to clients without a more specific quota.
    /// </summary>
    public const string Default = "";

    /// <summary>No client has this id. Its quota is the time of the cluster's last whole backup.</summary>
    internal static QuotaEntity LastBackup => new(null, "testbed-last-backup", null);

    public int CompareTo(QuotaEntity other)
    {
        var byUser = string.CompareOrdinal(User, other.User);
        var byClientId = string.CompareOrdinal(ClientId, other.ClientId);
        return byUser != 0 ? byUser : byClientId != 0 ? byClientId : string.CompareOrdinal(Ip, other.Ip);
    }

    public static bool operator <(QuotaEntity left, QuotaEntity right) => left.CompareTo(right) < 0;
    public static bool operator >(QuotaEntity left, QuotaEntity right) => left.CompareTo(right) > 0;
    public static bool operator <=(QuotaEntity left, QuotaEntity right) => left.CompareTo(right) <= 0;
    public static bool operator >=(QuotaEntity left, QuotaEntity right) => left.CompareTo(right) >= 0;
}
