using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Runner;

/// <summary>Describes and alters the quotas of users, clients and IPs for `testbed configs`.</summary>
internal sealed class ClientQuotas(ConfigsFlags flags, Output output, ParseResult parsed)
{
    private const long TimeoutMs = 20_000;

    private readonly IReadOnlyList<NetworkAddress> _bootstrap = flags.Client.Bootstrap(parsed);
    private readonly IReadOnlyList<QuotaPart> _entity = flags.Quotas(parsed);
    private readonly bool _isJson = parsed.GetValue(flags.Json);

    public async Task<int> Run(CancellationToken cancel)
    {
        await using var session = new ClientSession(_bootstrap);
        if (parsed.GetValue(flags.Alter))
        {
            var changes = QuotaFlags.Changes(flags.Changes(parsed));
            PrintAltered(await session.Change(
                admin => admin.AlterQuotas(_entity, changes, TimeoutMs), cancel));
        }
        else
        {
            var described = await session.Query(
                admin => admin.DescribeQuotas(_entity, ClientSession.QueryTimeoutMs), cancel);
            Print(
            [
                .. described.Select(static one => one with { Entity = UserFirst(one.Entity) })
                    .OrderBy(static one => QuotaFormatter.Described(one.Entity), StringComparer.Ordinal),
            ]);
        }
        return ExitCode.Ok;
    }

    /// <summary>Sorts the user before the client id, because brokers return them in any order.</summary>
    private static List<QuotaPart> UserFirst(IReadOnlyList<QuotaPart> entity) =>
        [.. entity.OrderByDescending(static part => part.Type, StringComparer.Ordinal)];

    private void PrintAltered(IReadOnlyList<QuotaPart> entity)
    {
        if (!_isJson)
        {
            output.WriteLine(QuotaFormatter.Altered(entity));
            return;
        }
        output.WriteJson(json =>
        {
            json.WriteStartObject();
            Write(json, entity);
            json.WriteBoolean("altered", true);
            json.WriteEndObject();
        });
    }

    /// <summary>Prints one line per entity that has quotas, or a JSON array.</summary>
    private void Print(IReadOnlyList<EntityQuotas> described)
    {
        if (_isJson)
        {
            output.WriteJson(json => Write(json, described));
            return;
        }
        foreach (var (entity, quotas) in described)
        {
            var values = Ordered(quotas).Select(
                static quota => $"{quota.Key}={QuotaFormatter.Number(quota.Value)}");
            output.WriteLine(
                $"Quota configs for {QuotaFormatter.Described(entity)} are {string.Join(", ", values)}");
        }
    }

    private static IEnumerable<KeyValuePair<string, double>> Ordered(
        IReadOnlyList<KeyValuePair<string, double>> quotas) =>
        quotas.OrderBy(static quota => quota.Key, StringComparer.Ordinal);

    private static void Write(Utf8JsonWriter json, IReadOnlyList<EntityQuotas> described)
    {
        json.WriteStartArray();
        foreach (var (entity, quotas) in described)
        {
            json.WriteStartObject();
            Write(json, entity);
            json.WriteStartObject("quotas");
            foreach (var (name, value) in Ordered(quotas))
            {
                json.WriteNumber(name, value);
            }
            json.WriteEndObject();
            json.WriteEndObject();
        }
        json.WriteEndArray();
    }

    /// <summary>Writes the parts of an entity. A default entity has a null name.</summary>
    private static void Write(Utf8JsonWriter json, IReadOnlyList<QuotaPart> entity)
    {
        json.WriteStartArray("entity");
        foreach (var part in entity)
        {
            json.WriteStartObject();
            json.WriteString("entityType", QuotaFormatter.Word(part.Type));
            json.WriteString("entityName", part.Name);
            json.WriteEndObject();
        }
        json.WriteEndArray();
    }
}
