using System;
using System.Collections.Generic;

namespace Testbed.Models.Histories;

/// <summary>
/// Collects violations. One bug may break a rule for every record and consumer. Only the first few violations
/// of each rule are therefore kept, along with a total count.
/// </summary>
internal sealed class Findings
{
    private const int PerRuleMax = 10;

    private readonly List<BrokenPromise> _found = [];
    private readonly SortedDictionary<string, int> _counts = new(StringComparer.Ordinal);

    public void Add(string id, string words)
    {
        var count = _counts.GetValueOrDefault(id) + 1;
        _counts[id] = count;
        if (count <= PerRuleMax)
        {
            _found.Add(new BrokenPromise(id, words));
        }
    }

    /// <summary>
    /// Returns the violations in order of discovery, then a total for each rule that exceeded the limit.
    /// </summary>
    public List<BrokenPromise> ToList()
    {
        var all = new List<BrokenPromise>(_found);
        foreach (var (id, count) in _counts)
        {
            if (count > PerRuleMax)
            {
                all.Add(new BrokenPromise(id, $"{count} violations, of which {PerRuleMax} are listed"));
            }
        }
        return all;
    }
}
