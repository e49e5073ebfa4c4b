using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using Testbed.Foundation;
using Testbed.Node.Registry;
using Testbed.Sim.Oracles;
using Testbed.Sim.Workloads;
using Xunit;

namespace Testbed.Tests.Sim.Registry;

/// <summary>Compares the registry's core with the simulator's model, without a cluster.</summary>
public sealed class RandomRequestTests
{
    private readonly List<(RegistryRecord Record, long Offset)> _log = [];
    private RegistryState _state = new();

    [Fact]
    public void Responses_and_compacted_logs_agree_with_the_model()
    {
        var (random, statuses) = (new Prng(1), new SortedSet<int>());
        for (var round = 0; round < 10; round++)
        {
            _log.Clear();
            _state = new();
            var model = new ModelRegistry();
            for (var step = 1; step <= 400; step++)
            {
                model = random.Chance(1, 30) ? Foreign(random, model, step) : Call(random, model, statuses);
            }
        }
        Assert.Equal([200, 204, 403, 404, 409, 422], statuses);
    }

    [Fact]
    public void A_request_without_a_text_takes_that_of_the_version_that_has_won_its_race()
    {
        Store("""{"schema":"a:int"}""");
        var core = CoreOf(new("POST", "/subjects/s/versions", """{"metadata":{"properties":{"k":"v"}}}"""));
        Assert.Contains("a:int", core.Decide(_state).Response.Body);

        Store("""{"schema":"b:int"}""");

        Assert.Contains("b:int", core.Decide(_state).Response.Body);

        void Store(string body) =>
            Append(CoreOf(new("POST", "/subjects/s/versions", body)).Decide(_state).Records);
    }

    private static RegistryCore CoreOf(RegistryRequest request) =>
        new(request, [new FieldListFormat()], acls: null, new(1 << 30)) { ClusterId = "" };

    private ModelRegistry Foreign(Prng random, ModelRegistry model, int serial)
    {
        var foreign = ForeignRecords.Draw(random, model, serial);
        return Append([foreign.Record], foreign.Effect(model));
    }

    private ModelRegistry Call(Prng random, ModelRegistry model, SortedSet<int> statuses)
    {
        var request = new RegistryRequests(random, model, usesContexts: true).Any();
        var verdict = RegistryContract.Decide(model, request, acls: null);

        var (response, records) = CoreOf(request).Decide(_state);

        Assert.True(verdict.Fits(response), $"{request} gets {response}, not {verdict}");
        Assert.Equal(verdict.Next is null, records is []);
        statuses.Add(response.Status);
        return verdict.Next is null ? model : Append(records, verdict.Next);
    }

    private ModelRegistry Append(IReadOnlyList<RegistryRecord> records, ModelRegistry next)
    {
        Append(records);
        var compacted = _log.Where(static it => it.Record.Value is not null);
        Assert.Null(RegistryText.Difference(next, _state));
        Assert.Null(RegistryText.Difference(next, compacted.Aggregate(new RegistryState(), Replay)));
        return next;
    }

    private void Append(IReadOnlyList<RegistryRecord> records)
    {
        foreach (var record in records)
        {
            var entry = (record, _log.LastOrDefault().Offset + 1);
            _log.RemoveAll(it => it.Record.Key == record.Key);
            _log.Add(entry);
            _state = Replay(_state, entry);
        }
    }

    private static RegistryState Replay(RegistryState state, (RegistryRecord Record, long Offset) entry)
    {
        try
        {
            return new RegistryReplay(entry.Record, entry.Offset, timestampMs: 0).ApplyTo(state);
        }
        catch (JsonException)
        {
            return state;
        }
    }
}
