using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Maintenance.Queries;

/// <summary>
/// Keeps short texts in a cluster's metadata, each with a number. A note is a quota of a client id that no
/// client has, because Kafka and all releases can store and list quotas.
/// </summary>
internal sealed class ClusterNotes(ClusterQueries queries)
{
    private const string EntityType = "client-id";
    private const string Quota = "controller_mutation_rate";
    private const long TimeoutMs = 4_000;

    /// <summary>Returns the notes among the real quotas; nothing for a user who may not see them.</summary>
    /// <exception cref="MaintenanceException">The cluster does not answer.</exception>
    public async EngineTask<List<(string Text, long Number)>> Read()
    {
        var result = await queries.Admin.DescribeQuotas([new(EntityType, null) { IsAny = true }], TimeoutMs);
        return result.Error == ErrorCode.ClusterAuthorizationFailed ? [] :
        [
            .. queries.Require(result).Select(static it => (
                it.Entity[0].Name ?? "",
                (long)it.Quotas.FirstOrDefault(static one => one.Key == Quota).Value)),
        ];
    }

    public EngineTask<ErrorCode> Write(string text, long number = 1) => Alter(text, number);

    public EngineTask<ErrorCode> Remove(string text) => Alter(text, null);

    private async EngineTask<ErrorCode> Alter(string text, double? value) =>
        (await queries.Admin.AlterQuotas([new(EntityType, text)], [new(Quota, value)], TimeoutMs)).Error;
}
