using Testbed.Foundation;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Workloads;

/// <summary>Draws the records of another registry, which spells its keys in another way.</summary>
internal static class ForeignRecords
{
    /// <param name="random">The source of the choices.</param>
    /// <param name="state">The committed state.</param>
    /// <param name="serial">A number that grows with each record, for unused versions and ids.</param>
    public static ForeignRecord Draw(Prng random, ModelRegistry state, int serial)
    {
        var subject = random.Chance(1, 2) ? "shop-key" : "shop-orders";
        var taken = random.Shuffled(state.Schemas).Find(static it => it.Context is "");
        return random.Below(6) switch
        {
            0 => new(
                new(Key("CONFIG", subject), """{"compatibilityLevel":"FULL"}"""),
                it => it with
                {
                    Configs = it.Configs.SetItem(
                        subject, TextOrder.Empty<string>().Add("compatibilityLevel", "\"FULL\"")),
                }),
            1 => new(
                new(Key("MODE", subject), """{"mode":"READWRITE"}"""),
                it => it with { Modes = it.Modes.SetItem(subject, "READWRITE") }),
            2 => new(new(random.Chance(1, 2) ? Key("NOOP", subject) : "{", "{}"), static it => it),
            3 when taken is not null => Schema(subject, serial, taken.Id),
            _ => Schema(subject, serial, id: 1_000 * serial),
        };
    }

    /// <summary>The first text of an id wins.</summary>
    private static ForeignRecord Schema(string subject, int serial, int id)
    {
        var schema = new ModelSchema(subject, 100 * serial, id, new($"f{serial}:int", [], metadata: null));
        var place = $"\"subject\":\"{subject}\",\"version\":{schema.Version}";
        return new(
            new(
                $$"""{{{place}},"magic":1,"keytype":"SCHEMA"}""",
                $$"""{{{place}},"id":{{id}},"schema":"{{schema.Content.Text}}"}"""),
            it => it.WithId("", id) is [] ? it.With(schema) : it);
    }

    private static string Key(string type, string subject) =>
        $$"""{"subject":"{{subject}}","keytype":"{{type}}","magic":0}""";
}
