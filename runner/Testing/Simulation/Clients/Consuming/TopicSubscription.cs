using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The topics and patterns of one call of Subscribe.</summary>
internal sealed class TopicSubscription
{
    private readonly Dictionary<string, Regex> _patterns = [];

    /// <param name="names">The topics. A name that starts with ^ is a pattern.</param>
    /// <param name="isWholeMatch">True if a pattern must match a whole name, as it must at a broker.</param>
    public TopicSubscription(List<string> names, bool isWholeMatch)
    {
        Names = [.. names.Order(StringComparer.Ordinal)];
        foreach (var name in names.Where(static one => one.StartsWith('^')))
        {
            try
            {
                var pattern = isWholeMatch ? $"({name})$" : name;
                _patterns[name] = new Regex(pattern, RegexOptions.None, Regex.InfiniteMatchTimeout);
            }
            catch (RegexParseException error)
            {
                throw Errors.Invalid(error.Message);
            }
        }
    }

    public static TopicSubscription None { get; } = new([], isWholeMatch: false);

    public IReadOnlyList<string> Names { get; }

    public bool HasPatterns => _patterns.Count > 0;

    public IEnumerable<string> Literals => Names.Except(_patterns.Keys);

    public bool Matches(string topic) => Names.Any(name => Matches(name, topic));

    public bool Matches(string name, string topic) =>
        _patterns.TryGetValue(name, out var pattern) ? pattern.IsMatch(topic) : name == topic;
}
