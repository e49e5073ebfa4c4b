using System.Collections.Generic;
using System.Linq;
using Json.Schema;

namespace Testbed.Schemas;

/// <summary>
/// Finds why a reader's JSON Schema may refuse a value of a writer's. A schema is a list of conditions that
/// all hold: its plain keywords, its anyOf, its oneOf, and those of allOf and $ref. Each condition of the
/// reader must follow from one condition of the writer.
/// </summary>
internal sealed class JsonInclusion
{
    private readonly WorkBudget _budget = WorkBudget.OfComparison();
    private readonly SubschemaEquality _equality;
    private readonly Subschema _anything = new("#");
    private readonly Dictionary<Subschema, SchemaValueType> _types = [];

    // A comparison that is under way counts as a success, which ends the walk of recursive schemas.
    private readonly OrderedDictionary<(Condition, Subschema, SchemaValueType), Outcome> _outcomes = [];

    // A failure rests on no assumption, so it is never compared again.
    private readonly Dictionary<(Condition, Subschema, SchemaValueType), string[]> _failures = [];

    public JsonInclusion() => _equality = new(_budget);

    /// <summary>Compares the values of the given types. A missing schema allows all values.</summary>
    public string[] Reasons(
        Subschema? reader, Subschema? writer, SchemaValueType types = Subschema.AllTypes) =>
        reader is null || _equality.AreEqual(reader, writer ?? _anything)
            ? []
            : Collect(Conditions(reader).Select(it => ProveExclusive(it, writer ?? _anything, types)));

    private string[] ProveExclusive(Condition wanted, Subschema writer, SchemaValueType types) =>
        Prove(wanted, writer, types) is var reasons
            && (reasons is not [] || wanted.Branches != wanted.Schema.OneOf)
            ? reasons
            : [.. new BranchOverlaps(_equality, _budget).Reasons(wanted.Schema, writer, types).Take(1)];

    private string[] Prove(Condition wanted, Subschema writer, SchemaValueType types)
    {
        if (_failures.TryGetValue((wanted, writer, types), out var reasons))
        {
            return reasons;
        }
        if (_outcomes.TryGetValue((wanted, writer, types), out var outcome))
        {
            outcome.IsUsed = true;
            return outcome.Reasons;
        }
        _budget.Spend(10);
        _budget.Descend();
        _outcomes.Add((wanted, writer, types), outcome = new());
        var count = _outcomes.Count;
        outcome.Reasons = Derive(wanted, writer, types);
        if (outcome.Reasons is not [])
        {
            _failures[(wanted, writer, types)] = outcome.Reasons;
        }
        while (outcome is { IsUsed: true, Reasons: not [] } && _outcomes.Count > count)
        {
            _outcomes.RemoveAt(_outcomes.Count - 1);    // it may rest on the assumed success
        }
        _budget.Ascend();
        return outcome.Reasons;
    }

    private string[] Derive(Condition wanted, Subschema writer, SchemaValueType types)
    {
        var given = Conditions(writer);
        types &= TypesOf(writer);
        if (types == Subschema.NoType || IsGiven(wanted, writer, given))
        {
            return [];
        }
        if (wanted.Branches is null && given.Find(it => it.Schema.Values is not null) is { } listed)
        {
            return OfValues(wanted.Schema, writer, listed.Schema, types);
        }
        var byCases = given.Where(static it => it.Branches is not null)
            .Select(union => Collect(union.Branches!.Select(branch => Prove(wanted, branch, types))));
        if (wanted.Branches is null)
        {
            // The likeliest counterpart comes first, because its reasons are reported.
            var plain = given.Where(static it => it.Branches is null).Select(static it => it.Schema)
                .OrderBy(it => (it.Types != wanted.Schema.Types, it.Place != wanted.Schema.Place))
                .Select(it => OfKeywords(wanted.Schema, it, types));
            return Best(types == Subschema.AllTypes ? byCases.Concat(plain) : plain.Concat(byCases));
        }
        if (!IsMadeExclusive(wanted, given))
        {
            return Best(byCases.Concat(ByTypes()));
        }

        // The writer's anyOf may overlap as long as it stays within one branch of the reader.
        return Best(ByTypes()) is [] && !HasCaseInTwoBranches(wanted, given, types)
            ? []
            : [$"{wanted.Schema.Place}: the reader has oneOf for the writer's anyOf (COMBINED_TYPE_CHANGED)"];

        IEnumerable<string[]> ByTypes()
        {
            yield return Collect(JsonValues.Each(types).Select(type => OfBranches(wanted, writer, type)));
        }
    }

    /// <summary>True if the writer has the condition unchanged, or is one of its branches.</summary>
    private bool IsGiven(Condition wanted, Subschema writer, List<Condition> given)
    {
        _budget.Spend((wanted.Branches?.Length ?? 0) / 8);
        return given.Exists(it => _equality.AreEqual(wanted.Schema, it.Schema))
            || wanted.Branches?.Any(it => _equality.AreEqual(it, writer)) == true;
    }

    private bool HasCaseInTwoBranches(Condition wanted, List<Condition> given, SchemaValueType types) =>
        given.SelectMany(static it => it.Schema.AnyOf).Distinct().Any(
            written => JsonValues.Each(types & TypesOf(written)).Any(
                type => wanted.Branches!.Where(it => Reasons(it, written, type) is []).Skip(1).Any()));

    private string[] OfKeywords(Subschema reader, Subschema writer, SchemaValueType types)
    {
        var rules = new JsonKeywordRules(
            reader.WithoutUnevaluated(_anything, _budget),
            writer.WithoutUnevaluated(_anything, _budget),
            this,
            _budget);
        return [.. rules.Reasons(types).Take(FormatLimits.ReasonsMax)];
    }

    private string[] OfBranches(Condition wanted, Subschema writer, SchemaValueType type)
    {
        // Most branches keep their place or their $ref, so the search starts there.
        var branches = wanted.Branches!.Where(it => TypesOf(it).Overlaps(type))
            .OrderBy(it => PlaceOf(it) != PlaceOf(writer)).ToList();
        return branches is []
            ? [$"{wanted.Schema.Place}: there is no branch for {JsonValues.Names(type)} (TYPE_NARROWED)"]
            : Best(branches.Select(branch => Reasons(branch, writer, type)));

        static string PlaceOf(Subschema schema) => (schema.AllOf.FirstOrDefault() ?? schema).Place;
    }

    /// <summary>True if the reader's oneOf replaces an anyOf in which two branches share a type.</summary>
    private bool IsMadeExclusive(Condition wanted, List<Condition> given) =>
        wanted.Branches == wanted.Schema.OneOf && given.TrueForAll(static it => it.Schema.OneOf is [])
            && given.Exists(union => union.Schema.AnyOf.SelectMany(it => JsonValues.Each(TypesOf(it)))
                .CountBy(static it => it).Any(static it => it.Value > 1));

    private string[] OfValues(Subschema reader, Subschema writer, Subschema listed, SchemaValueType types)
    {
        var validation = new JsonValidation(_budget);
        _budget.Spend(listed.Values!.Count);
        var refused = SchemaJson.List(listed.Values.Values
            .Where(it => types.Overlaps(JsonValues.TypeOf(it)) && validation.Problem(reader, it) is not null
                && validation.Problem(writer, it) is null)
            .Select(SchemaJson.Show));
        return refused is "" ? [] : [$"{reader.Place}: the reader refuses {refused} (ENUM_ARRAY_NARROWED)"];
    }

    private SchemaValueType TypesOf(Subschema schema)
    {
        if (!_types.TryGetValue(schema, out var types))
        {
            var listed = schema.Values?.Values.Aggregate(
                Subschema.NoType, static (all, it) => all | JsonValues.TypeOf(it));
            _types[schema] = types = schema.AllOf.Aggregate(
                schema.Types & (listed ?? schema.Types), (all, it) => all & TypesOf(it));
        }
        _budget.Spend();
        return types;
    }

    private List<Condition> Conditions(Subschema schema) =>
    [
        .. from part in schema.Parts(_budget)
           from branches in new[] { null, part.AnyOf, part.OneOf }
           where branches is not []
           select new Condition(part, branches),
    ];

    private static string[] Collect(IEnumerable<string[]> all) =>
        [.. all.SelectMany(static it => it).Distinct().Take(FormatLimits.ReasonsMax)];

    /// <summary>Stops at the first attempt that succeeds. Otherwise returns the first reasons.</summary>
    private static string[] Best(IEnumerable<string[]> attempts)
    {
        string[]? best = null;
        foreach (var reasons in attempts)
        {
            if (reasons is [])
            {
                return [];
            }
            best ??= reasons;
        }
        return best ?? [];
    }

    /// <summary>The anyOf or the oneOf of a schema, or without branches its plain keywords.</summary>
    private sealed record Condition(Subschema Schema, Subschema[]? Branches);

    private sealed class Outcome
    {
        public string[] Reasons { get; set; } = [];

        public bool IsUsed { get; set; }
    }
}
