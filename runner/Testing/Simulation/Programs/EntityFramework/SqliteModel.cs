using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Translates the parts of an EF Core model that are written for a server.</summary>
internal static class SqliteModel
{
    /// <summary>Ends the default value of a row version, so that its column can get a trigger.</summary>
    public const string VersionMark = "/* row version */";

    private const string DefaultSql = "Relational:DefaultValueSql";
    private const string ProviderType = "ProviderClrType";
    private const string ClockFunctions = "getdate()|getutcdate()|sysdatetime()|sysutcdatetime()"
        + "|sysdatetimeoffset()|now()|current_timestamp|current_timestamp(?)|utc_timestamp()|systimestamp";

    private const string IdFunctions = "newid()|newsequentialid()|gen_random_uuid()|uuid()|sys_guid()";

    // Both have the form in which the provider writes its parameters, because SQLite compares them as text.
    private const string Now = "rtrim(rtrim(strftime('%Y-%m-%d %H:%M:%f', 'now'), '0'), '.')";
    private const string NewId = "hex(randomblob(4)) || '-' || hex(randomblob(2)) || '-'"
        + " || hex(randomblob(2)) || '-' || hex(randomblob(2)) || '-' || hex(randomblob(6))";

    /// <param name="model">The mutable model, after the context's OnModelCreating.</param>
    public static void Adapt(object model)
    {
        foreach (var entity in ItemsOf(model, "GetEntityTypes"))
        {
            // RETURNING misses the row version that a trigger sets.
            entity.CallMethod("SetAnnotation", "Sqlite:UseSqlReturningClause", false);
            PropertiesOf(entity).ToList().ForEach(AdaptProperty);
        }
    }

    private static void AdaptProperty(object property)
    {
        var declared = (Type)property.CallMethod("get_ClrType")!;
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        property.CallMethod("RemoveAnnotation", "Relational:ColumnType");    // such as nvarchar(max)

        // The provider refuses to compare or sort values of DateTimeOffset, but accepts their text.
        if (type == typeof(DateTimeOffset) && !IsConverted(property))
        {
            property.CallMethod("SetAnnotation", ProviderType, typeof(string));
        }
        if ((VersionSql(property, type) ?? Translate(Annotation(property, DefaultSql) as string, type))
            is { } sql)
        {
            property.CallMethod("SetAnnotation", DefaultSql, sql);
        }
    }

    private static string? VersionSql(object property, Type type)
    {
        if (property.CallMethod("get_IsConcurrencyToken") is false
            || $"{property.CallMethod("get_ValueGenerated")}" != "OnAddOrUpdate")
        {
            return null;
        }
        if (type == typeof(DateTime))
        {
            return $"{Now} {VersionMark}";
        }
        return type == typeof(byte[]) || IsConverted(property)
            ? $"randomblob(8) {VersionMark}"
            : $"abs(random() % {int.MaxValue}) {VersionMark}";
    }

    /// <summary>Returns null for other SQL, which SQLite then accepts or refuses.</summary>
    private static string? Translate(string? sql, Type type)
    {
        var call = (sql ?? "").Trim().ToLowerInvariant();
        while (call is ['(', .. var inner, ')'])
        {
            call = inner;
        }
        if (Wildcards.Match(ClockFunctions, call))
        {
            return type == typeof(DateTimeOffset) ? $"{Now} || '+00:00'" : Now;
        }
        return Wildcards.Match(IdFunctions, call) ? NewId : null;
    }

    /// <summary>Complex properties exist from version 8.</summary>
    private static IEnumerable<object> PropertiesOf(object type)
    {
        var nested = type.GetType().GetMethod("GetDeclaredComplexProperties") is null
            ? []
            : ItemsOf(type, "GetDeclaredComplexProperties");
        return ItemsOf(type, "GetDeclaredProperties")
            .Concat(nested.SelectMany(static one => PropertiesOf(one.CallMethod("get_ComplexType")!)));
    }

    private static List<object> ItemsOf(object owner, string method) =>
        [.. ((IEnumerable)owner.CallMethod(method)!).Cast<object>()];

    private static bool IsConverted(object property) =>
        (Annotation(property, ProviderType) ?? Annotation(property, "ValueConverter")) is not null;

    private static object? Annotation(object property, string name) => property.CallMethod("get_Item", name);
}
