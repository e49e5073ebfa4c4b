using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using Json.Schema;

namespace Testbed.Schemas;

/// <summary>
/// A JSON Schema or a part of one, with the spellings of all drafts unified. Subschemas form a graph, in
/// which each cycle passes through a property or an item.
/// </summary>
internal sealed class Subschema(string place)
{
    /// <summary>Here Number means a number with a fraction, so that the types do not overlap.</summary>
    public const SchemaValueType AllTypes = SchemaValueType.Object | SchemaValueType.Array | Numbers
        | SchemaValueType.Boolean | SchemaValueType.String | SchemaValueType.Null;

    public const SchemaValueType Numbers = SchemaValueType.Number | SchemaValueType.Integer;
    public const SchemaValueType NoType = default;

    /// <summary>The JSON pointer, for messages.</summary>
    public string Place => place;

    public SchemaValueType Types { get; set; } = AllTypes;

    /// <summary>The values of enum or const, by <see cref="JsonValues.Key(JsonElement)"/>.</summary>
    public OrderedDictionary<string, JsonElement>? Values { get; set; }

    public JsonBound[] Bounds { get; set; } = [];
    public ExactNumber? MultipleOf { get; set; }
    public JsonPattern? Pattern { get; set; }
    public bool HasDefault { get; set; }

    public OrderedDictionary<string, Subschema> Properties { get; private set; } = [];
    public (JsonPattern Pattern, Subschema Schema)[] PatternProperties { get; set; } = [];
    public Subschema? AdditionalProperties { get; set; }
    public Subschema? UnevaluatedProperties { get; set; }
    public Subschema? PropertyNames { get; set; }
    public IReadOnlyList<string> Required { get; set; } = [];

    /// <summary>The schemas that an object must also match if it has a property.</summary>
    public (string Name, Subschema Schema)[] Dependencies { get; set; } = [];

    public Subschema[] PrefixItems { get; set; } = [];
    public Subschema? Items { get; set; }
    public Subschema? UnevaluatedItems { get; set; }
    public Subschema? Contains { get; set; }
    public (uint Min, uint Max) ContainsCount { get; set; }
    public bool HasUniqueItems { get; set; }

    /// <summary>Also has the target of $ref.</summary>
    public Subschema[] AllOf { get; set; } = [];

    public Subschema[] AnyOf { get; set; } = [];
    public Subschema[] OneOf { get; set; } = [];
    public Subschema? Not { get; set; }
    public Subschema? If { get; set; }
    public Subschema? Then { get; set; }
    public Subschema? Else { get; set; }

    /// <summary>The subschemas that apply to the same value as this one.</summary>
    public IEnumerable<Subschema> InPlace => AllOf.Concat(AnyOf).Concat(OneOf)
        .Concat(Dependencies.Select(static it => it.Schema))
        .Concat(new[] { Not, If, Then, Else }.OfType<Subschema>());

    /// <summary>All direct subschemas, each with its keyword and, if it has one, its name.</summary>
    public List<(string Role, Subschema Schema)> Children
    {
        get
        {
            var children = new List<(string, Subschema)>();
            Copy().ReplaceChildren((role, child) =>
            {
                children.Add((role, child));
                return child;
            });
            return children;
        }
    }

    public Subschema Copy() => (Subschema)MemberwiseClone();

    /// <summary>Replaces each of the <see cref="Children"/>. Copies keep their own children.</summary>
    public void ReplaceChildren(Func<string, Subschema, Subschema> replace)
    {
        Properties = new(
            Properties.Select(it => KeyValuePair.Create(it.Key, replace($"properties/{it.Key}", it.Value))));
        PatternProperties = Array.ConvertAll(
            PatternProperties, it => (it.Pattern, replace($"patterns/{it.Pattern.Text}", it.Schema)));
        Dependencies =
            Array.ConvertAll(Dependencies, it => (it.Name, replace($"dependencies/{it.Name}", it.Schema)));
        AdditionalProperties = One("additionalProperties", AdditionalProperties);
        UnevaluatedProperties = One("unevaluatedProperties", UnevaluatedProperties);
        PropertyNames = One("propertyNames", PropertyNames);
        (PrefixItems, Items) = (Many("prefixItems", PrefixItems), One("items", Items));
        (UnevaluatedItems, Contains) = (One("unevaluatedItems", UnevaluatedItems), One("contains", Contains));
        (AllOf, AnyOf, OneOf) = (Many("allOf", AllOf), Many("anyOf", AnyOf), Many("oneOf", OneOf));
        (Not, If, Then, Else) = (One("not", Not), One("if", If), One("then", Then), One("else", Else));

        Subschema? One(string role, Subschema? child) => child is null ? null : replace(role, child);

        Subschema[] Many(string role, Subschema[] all) => Array.ConvertAll(all, it => replace(role, it));
    }

    /// <summary>Returns this schema, and those of its allOf and $ref.</summary>
    public List<Subschema> Parts(WorkBudget budget)
    {
        var (parts, seen) = (new List<Subschema> { this }, new HashSet<Subschema>());
        for (var i = 0; i < parts.Count; i++)
        {
            budget.Spend(1 + parts[i].AllOf.Length);
            parts.AddRange(parts[i].AllOf.Where(seen.Add));
        }
        return parts;
    }

    /// <summary>Returns the schemas that properties and patternProperties have for a name.</summary>
    public List<Subschema> Declared(string name, WorkBudget budget) =>
    [
        .. Properties.TryGetValue(name, out var named) ? new[] { named } : [],
        .. PatternProperties.Where(it => it.Pattern.IsMatch(name, budget)).Select(static it => it.Schema),
    ];

    /// <summary>
    /// Returns a copy with additionalProperties and items in place of unevaluated*. The copy allows anything
    /// where a subschema of <see cref="InPlace"/> applies, because that one is compared separately.
    /// </summary>
    public Subschema WithoutUnevaluated(Subschema anything, WorkBudget budget)
    {
        if ((UnevaluatedProperties ?? UnevaluatedItems) is null)
        {
            return this;
        }
        var (copy, inner) = (Copy(), Inner(budget));
        if (AdditionalProperties is null && UnevaluatedProperties is not null
            && !inner.Exists(it => IsOpen(it.AdditionalProperties ?? it.UnevaluatedProperties)))
        {
            var names = inner.SelectMany(static it => it.Properties.Keys).Except(Properties.Keys);
            var patterns = inner.SelectMany(static it => it.PatternProperties);
            copy.Properties = new(Properties.Concat(names.Select(it => KeyValuePair.Create(it, anything))));
            copy.PatternProperties = [.. PatternProperties, .. patterns.Select(it => (it.Pattern, anything))];
            copy.AdditionalProperties = UnevaluatedProperties;
        }
        if ((Items ?? Contains) is null
            && !inner.Exists(it => IsOpen(it.Items ?? it.UnevaluatedItems ?? it.Contains)))
        {
            var count = inner.Append(this).Max(static it => it.PrefixItems.Length) - PrefixItems.Length;
            copy.PrefixItems = [.. PrefixItems, .. Enumerable.Repeat(anything, count)];
            copy.Items = UnevaluatedItems;
        }
        return copy;

        static bool IsOpen(Subschema? rest) => rest is { Types: not NoType };
    }

    private List<Subschema> Inner(WorkBudget budget)
    {
        budget.Spend(4 + Properties.Count + PatternProperties.Length);
        return [.. InPlace.Where(it => it != Not).SelectMany(it => it.Inner(budget).Append(it)).Distinct()];
    }
}

/// <summary>A limit of a number, or of the size of a string, an array or an object.</summary>
internal sealed record JsonBound(
    string Keyword, SchemaValueType Types, ExactNumber Limit, bool IsUpper, bool IsExclusive = false)
{
    public bool Allows(ExactNumber number) =>
        number == Limit ? !IsExclusive : number.Compare(Limit) < 0 == IsUpper;

    public bool FollowsFrom(JsonBound other) => (other.Types, other.IsUpper) == (Types, IsUpper)
        && (Allows(other.Limit) || (other.IsExclusive && other.Limit == Limit));
}
