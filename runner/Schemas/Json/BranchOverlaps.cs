using System.Collections.Generic;
using System.Linq;
using Json.Schema;

namespace Testbed.Schemas;

/// <summary>
/// A value that fits two branches of a oneOf is invalid, so a new or wider branch can refuse old values. This
/// class finds the branches that nothing keeps apart: no type, no listed value, and no required property.
/// </summary>
internal sealed class BranchOverlaps(SubschemaEquality equality, WorkBudget budget)
{
    private const int DepthMax = 3;

    /// <summary>Two branches that the writer's oneOf has too are apart in all of its values.</summary>
    public IEnumerable<string> Reasons(Subschema reader, Subschema writer, SchemaValueType types)
    {
        var earlier = writer.Parts(budget)
            .Select(static it => it.OneOf).FirstOrDefault(static it => it is not []) ?? [];
        var branches = reader.OneOf.Where(it => !AreApart(it, writer, types, DepthMax)).ToList();
        return from changed in branches.Where((it, index) => !IsAmong(earlier, it, index))
               from other in branches
               where other != changed
                   && !AreApart(changed, other, types & TypesOf(writer.Parts(budget)), DepthMax)
               select $"{reader.Place}: it is undecided whether a value fits both {changed.Place} and "
                   + $"{other.Place}. "
                   + "Use anyOf, or require a property that tells them apart "
                   + "(COMBINED_TYPE_SUBSCHEMAS_CHANGED)";
    }

    private static SchemaValueType TypesOf(List<Subschema> parts) =>
        parts.Aggregate(Subschema.AllTypes, static (all, it) => all & it.Types);

    private bool IsAmong(Subschema[] earlier, Subschema branch, int likelyIndex) =>
        earlier.Skip(likelyIndex).Concat(earlier.Take(likelyIndex)).Any(it => equality.AreEqual(it, branch));

    private bool AreApart(Subschema one, Subschema other, SchemaValueType types, int depth)
    {
        var (ones, others) = (one.Parts(budget), other.Parts(budget));
        types &= TypesOf(ones) & TypesOf(others);
        return types == Subschema.NoType
            || RefusesValuesOf(other, ones, types) || RefusesValuesOf(one, others, types)
            || (depth > 0 && types == SchemaValueType.Object
                && ones.Concat(others).SelectMany(static it => it.Required).Any(name =>
                    OfProperty(ones, name).Any(left => OfProperty(others, name).Any(
                        right => AreApart(left, right, Subschema.AllTypes, depth - 1)))));
    }

    private bool RefusesValuesOf(Subschema schema, List<Subschema> parts, SchemaValueType types) =>
        parts.Exists(
        part => part.Values?.Values.All(it => !types.Overlaps(JsonValues.TypeOf(it))
            || new JsonValidation(budget).Problem(schema, it) is not null) == true);

    private IEnumerable<Subschema> OfProperty(List<Subschema> parts, string name) => parts.SelectMany(
        part => part.Declared(name, budget) is [_, ..] declared ? declared
            : [part.AdditionalProperties ?? new("#")]);
}
