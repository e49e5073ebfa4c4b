using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>
/// Setting definitions by name, parsed from rows of `name type static|dynamic default rule`.
/// </summary>
public sealed class SettingTable
{
    private readonly ImmutableSortedDictionary<string, SettingDefinition> _byName;

    internal SettingTable(params ReadOnlySpan<string> texts)
    {
        var byName = ImmutableSortedDictionary
            .CreateBuilder<string, SettingDefinition>(StringComparer.Ordinal);
        foreach (var text in texts)
        {
            foreach (var row in text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries))
            {
                var definition = Read(row.Split(' ', StringSplitOptions.RemoveEmptyEntries));
                byName.Add(definition.Name, definition);
            }
        }
        _byName = byName.ToImmutable();
    }

    /// <summary>All settings in ordinal order of their names.</summary>
    public IEnumerable<SettingDefinition> All => _byName.Values;

    public bool TryGet(string name, out SettingDefinition definition) =>
        _byName.TryGetValue(name, out definition!);

    /// <summary>
    /// Returns the known name closest to a misspelled name; null if the edit distance exceeds both 2 and a
    /// third of the name's length.
    /// </summary>
    public string? Nearest(string name)
    {
        // The lengths rule most names out, so that a client's long name costs no time.
        var distanceMax = Math.Max(2, name.Length / 3);
        return _byName.Keys
            .Where(known => Math.Abs(known.Length - name.Length) <= distanceMax)
            .Select(known => (known, distance: EditDistance.Between(name, known)))
            .Where(candidate => candidate.distance <= distanceMax)
            .OrderBy(static candidate => candidate.distance)
            .FirstOrDefault().known;
    }

    private static SettingDefinition Read(string[] columns)
    {
        Invariant.Assert(columns.Length is 4 or 5);
        var type = Enum.Parse<SettingType>(columns[1], ignoreCase: true);
        var fallback = columns[3] switch { "~" => null, "\"\"" => "", var text => text };
        var rule = SettingRule.Parse(columns.Length == 5 ? columns[4] : "");
        return new SettingDefinition(columns[0], type, columns[2] == "dynamic", fallback, rule);
    }
}
