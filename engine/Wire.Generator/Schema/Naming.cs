using System;
using System.Collections.Generic;

namespace Testbed.Wire.Generator.Schema;

/// <summary>
/// The naming rules for generated code. A struct's class name is the message name plus the struct name. If
/// the struct name starts with the message name, with or without its last word, that prefix is not repeated.
/// In FetchRequest, FetchTopic becomes FetchRequestTopic and ReplicaState becomes FetchRequestReplicaState.
/// </summary>
internal static class Naming
{
    /// <summary>The member names of generated classes, which fields must not use.</summary>
    private static readonly HashSet<string> Taken = new(StringComparer.Ordinal)
    {
        "Api", "RecordType", "LowestVersion", "HighestVersion", "FirstFlexibleVersion", "UnknownTags",
        "Read", "Write", "IsAtDefault", "Equals", "ToString", "GetHashCode", "GetType", "MemberwiseClone",
    };

    public static string ClassOf(string message, string name)
    {
        var stem = message;
        for (var last = message.Length - 1; last > 0 && stem == message; last--)
        {
            stem = char.IsUpper(message[last]) ? message.Substring(0, last) : message;
        }
        return message + (Rest(name, message) ?? Rest(name, stem) ?? name);
    }

    /// <summary>
    /// True if the text has only ASCII letters and digits and starts with a capital letter.
    /// </summary>
    public static bool IsName(string text)
    {
        if (text.Length == 0 || text[0] is < 'A' or > 'Z')
        {
            return false;
        }
        foreach (var letter in text)
        {
            if (letter is not (>= 'A' and <= 'Z') and not (>= 'a' and <= 'z') and not (>= '0' and <= '9'))
            {
                return false;
            }
        }
        return true;
    }

    public static bool IsTaken(string field) => Taken.Contains(field);

    private static string? Rest(string name, string beginning) =>
        name.Length > beginning.Length
        && name.StartsWith(beginning, StringComparison.Ordinal)
        && char.IsUpper(name[beginning.Length])
            ? name.Substring(beginning.Length)
            : null;
}
