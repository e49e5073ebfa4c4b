using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Json;

/// <summary>
/// Finds the members of the test's types that no record had. A single record proves nothing, because some
/// serializers leave out default values.
/// </summary>
internal sealed class ReadMembers
{
    private readonly SortedSet<string> _wanted = new(StringComparer.Ordinal);
    private readonly HashSet<string> _found = [];
    private readonly HashSet<Type> _types = [];

    public void OnObject(JsonTypeInfo type, IEnumerable<JsonPropertyInfo> found)
    {
        _found.UnionWith(found.Select(NameOf));
        if (!_types.Add(type.Type))
        {
            return;
        }
        var wanted = type.Properties.Where(static one => !one.IsExtensionData && !IsOptional(one)
            && one is ({ Set: not null } or { AssociatedParameter: not null }));
        _wanted.UnionWith(wanted.Select(NameOf));

        string NameOf(JsonPropertyInfo member) => $"{type.Type.Name}.{member.Name}";
    }

    public void Add(ReadMembers other)
    {
        _wanted.UnionWith(other._wanted);
        _found.UnionWith(other._found);
    }

    public IEnumerable<string> Warnings() => _wanted.Except(_found).ToList() is [_, ..] missing
        ?
        [
            $"No record that the test read had a value for {CallWords.Some(missing)}, so the test saw only "
                + "the default. Check the name, or make the member nullable if it is optional.",
        ]
        : [];

    /// <summary>Without annotations for null, each reference type would seem optional.</summary>
    private static bool IsOptional(JsonPropertyInfo member) => member.AttributeProvider switch
    {
        PropertyInfo one => new NullabilityInfoContext().Create(one).ReadState == NullabilityState.Nullable,
        _ => member.IsGetNullable,
    };
}
