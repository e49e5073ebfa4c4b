using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Json;

/// <summary>Matches the names in JSON with the members of a type, in any naming style.</summary>
internal static class JsonNames
{
    /// <summary>Ignores case and punctuation, so OrderId is like orderId and order_id.</summary>
    public static bool IsLike(string one, string other) => Letters(one).SequenceEqual(Letters(other));

    /// <summary>Returns the member for each name that has one. A closer name is served first.</summary>
    public static Dictionary<string, JsonPropertyInfo> Match(List<string> names, JsonTypeInfo type)
    {
        Dictionary<string, JsonPropertyInfo> matched = [];
        var open = type.Properties.Where(static one => !one.IsExtensionData).ToList();
        Assign(static (name, member) => name == member.Name);
        Assign(static (name, member) => name == GivenName(member.AttributeProvider));
        Assign(static (name, member) => name.Equals(member.Name, StringComparison.OrdinalIgnoreCase));
        Assign(static (name, member) => !IsMetadata(name) && IsLike(name, member.Name));
        return matched;

        void Assign(Func<string, JsonPropertyInfo, bool> fits)
        {
            foreach (var name in names.Where(name => !matched.ContainsKey(name)))
            {
                if (open.Find(member => fits(name, member)) is { } found)
                {
                    matched.Add(name, found);
                    open.Remove(found);
                }
            }
        }
    }

    /// <summary>Returns the value of the enum that the text names, or null.</summary>
    public static object? EnumValue(string text, Type type)
    {
        var members = type.GetFields(BindingFlags.Public | BindingFlags.Static);
        var found = Array.Find(members, one => text == (GivenName(one) ?? one.Name))
            ?? Array.Find(members, one => Letters(text).Any() && IsLike(text, one.Name));
        return found?.GetValue(null) ?? (Enum.TryParse(type, text, true, out var flags) ? flags : null);
    }

    /// <summary>Call if no name has a member. Throws unless such an object can be meant.</summary>
    /// <exception cref="JsonException">All members would silently keep their defaults.</exception>
    public static void RefuseUnmatched(IEnumerable<string> names, JsonTypeInfo type)
    {
        var given = names.Where(static name => !IsMetadata(name)).ToList();
        if (given.Count > 0 && type.Properties.Count > 0 && !type.Properties.Any(one => one.IsExtensionData))
        {
            var members = type.Properties.Select(static one => one.Name);
            throw new JsonException($"The record has {CallWords.Some(given)}, but {type.Type.Name} has only "
                + $"{CallWords.Some(members)}.");
        }
    }

    /// <summary>Serializers write names such as $type and $id for their own use.</summary>
    private static bool IsMetadata(string name) => name.StartsWith('$');

    /// <summary>A program has its own copy of Json.NET's attributes, so only their names tell.</summary>
    private static string? GivenName(ICustomAttributeProvider? member) =>
        ((member as MemberInfo)?.CustomAttributes ?? [])
        .Where(static one => one.AttributeType.Name is "JsonPropertyAttribute" or "DataMemberAttribute"
            or "EnumMemberAttribute" or "JsonStringEnumMemberNameAttribute")
        .SelectMany(static one => one.NamedArguments
            .Where(static named => named.MemberName is "PropertyName" or "Name" or "Value")
            .Select(static named => named.TypedValue)
            .Concat(one.ConstructorArguments))
        .Select(static argument => argument.Value)
        .OfType<string>()
        .FirstOrDefault();

    private static IEnumerable<char> Letters(string name) =>
        name.Where(char.IsLetterOrDigit).Select(char.ToUpperInvariant);
}
