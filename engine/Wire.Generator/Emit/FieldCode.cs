using Testbed.Wire.Generator.Schema;

namespace Testbed.Wire.Generator.Emit;

/// <summary>Generates the C# fragments for a field: its type, default value and version conditions.</summary>
internal static class FieldCode
{
    /// <summary>The property's type, with a question mark where it can be null.</summary>
    public static string TypeOf(FieldSchema field)
    {
        var type = field.IsArray ? $"List<{ElementOf(field)}>" : ElementOf(field);
        return field.IsNullable && field.Primitive != "records" ? type + "?" : type;
    }

    /// <summary>The element type of an array field, or else the field's own type.</summary>
    public static string ElementOf(FieldSchema field) =>
        field.Struct?.ClassName ?? Primitive.Find(field.Primitive!)!.Type;

    /// <summary>
    /// True for a non-nullable, non-array struct field, which is allocated on first access.
    /// </summary>
    public static bool IsLazy(FieldSchema field) =>
        field.Struct is not null && !field.IsArray && !field.IsNullable;

    /// <summary>The name of the backing field of a lazily allocated property.</summary>
    public static string BackingFieldOf(FieldSchema field) =>
        "_" + char.ToLowerInvariant(field.Name[0]) + field.Name.Substring(1);

    /// <summary>The property's initializer, or null if the C# default is correct.</summary>
    public static string? InitialOf(FieldSchema field)
    {
        if (field.IsNullByDefault)
        {
            return null;
        }
        if (field.IsArray)
        {
            return "[]";
        }
        return field.Primitive switch
        {
            null => "new()",
            "string" => "\"\"",
            "bytes" => field.IsNullable ? "ReadOnlyMemory<byte>.Empty" : null,
            "records" => field.IsNullable ? null : "RecordData.Empty",
            _ => field.Default,
        };
    }

    /// <summary>An expression that is true when the field is at its default.</summary>
    public static string IsDefault(FieldSchema field)
    {
        var name = field.Name;
        if (field.Primitive == "records")
        {
            return field.IsNullable ? $"{name}.IsNull" : $"{name}.SizeBytes == 0";
        }
        if (field.IsNullByDefault)
        {
            return $"{name} is null";
        }
        if (field.IsArray)
        {
            return $"{name} is {{ Count: 0 }}";
        }
        return field.Primitive switch
        {
            null when IsLazy(field) =>
                $"({BackingFieldOf(field)} is null || {BackingFieldOf(field)}.IsAtDefault())",
            null => $"{name} is not null && {name}.IsAtDefault()",
            "string" or "bytes" => $"{name} is {{ Length: 0 }}",
            "bool" => field.Default == "true" ? name : "!" + name,
            "uuid" => $"{name}.IsZero",
            _ => $"{name} == {field.Default ?? "0"}",
        };
    }

    /// <summary>
    /// Returns a C# condition that tests whether `version` is in <paramref name="range"/>. Returns null if
    /// that is true for every version of <paramref name="parent"/>.
    /// </summary>
    public static string? Condition(VersionRange range, VersionRange parent)
    {
        var from = range.Low > parent.Low;
        var until = range.High < parent.High;
        return (from, until) switch
        {
            (false, false) => null,
            (true, false) => $"version >= {range.Low}",
            (false, true) => $"version <= {range.High}",
            _ when range.Low == range.High => $"version == {range.Low}",
            _ => $"version is >= {range.Low} and <= {range.High}",
        };
    }

    /// <summary>
    /// Returns the expression `true` if all of <paramref name="versions"/> are flexible, `false` if none is,
    /// and otherwise the local variable `flexible`.
    /// </summary>
    public static string Flexible(VersionRange versions, VersionRange flexible)
    {
        if (flexible.And(versions).IsEmpty)
        {
            return "false";
        }
        return flexible.Covers(versions) ? "true" : "flexible";
    }
}
