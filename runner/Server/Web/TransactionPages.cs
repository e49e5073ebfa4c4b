using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Operations.Transactions;

namespace Testbed.Server.Web;

/// <summary>Lists and aborts transactions for the console.</summary>
internal sealed class TransactionPages(WebCall call, ClientSession session)
{
    private const int ConcurrentMax = 256;

    private readonly TransactionQueries _queries = new(session, call.Cancel);

    public async Task List()
    {
        var transactions = new List<object>();
        foreach (var some in (await _queries.List(new())).Chunk(ConcurrentMax))
        {
            transactions.AddRange(await Task.WhenAll(some.Select(Row)));
        }
        await call.Respond(new { transactions, warning = await _queries.ListWarning() });
    }

    /// <summary>The parameter `transaction` names the one that the page has shown.</summary>
    public async Task Abort()
    {
        var now = await _queries.Describe(call.Required("id"));
        if (now.State != "Ongoing" || NameOf(now) != call.Required("transaction"))
        {
            throw new CommandException("this transaction has ended meanwhile, so nothing was aborted");
        }
        await call.Respond(new { fenced = (await _queries.Fence(now.TransactionalId)).TransactionalId });
    }

    private static string? NameOf(TransactionDescription? it) =>
        it is null ? null : $"{it.Identity.Id.Value}-{it.Identity.Epoch}-{it.StartTimeMs}";

    private static bool IsOpen(string state) =>
        state == "Ongoing" || state.StartsWith("Prepare", StringComparison.Ordinal);

    /// <summary>Describes only open transactions, because a cluster keeps unused ids for a week.</summary>
    private async Task<object> Row(TransactionListing listed)
    {
        var found = IsOpen(listed.State) ? await _queries.Find(listed.TransactionalId) : null;
        var (state, nowMs) = (found?.State ?? listed.State, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        return new
        {
            id = listed.TransactionalId,
            transaction = NameOf(found),
            state,
            coordinator = listed.Coordinator.Value,
            producerId = listed.ProducerId.Value,
            openMs = IsOpen(state) ? nowMs - found?.StartTimeMs : null,
            found?.TimeoutMs,
            partitions = (found?.Partitions ?? []).Select(static it => new { it.Topic, it.Partition }),
        };
    }
}
