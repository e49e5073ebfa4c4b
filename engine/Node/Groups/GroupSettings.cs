using System.Collections.Generic;
using Testbed.Node.Settings;

namespace Testbed.Node.Groups;

/// <summary>The current settings of one group.</summary>
/// <param name="Own">The group's overrides.</param>
/// <param name="Broker">The broker's values in force.</param>
internal readonly record struct GroupSettings(IReadOnlyDictionary<string, string> Own, SettingValues Broker)
{
    /// <summary>Returns the group's override, or else the given value.</summary>
    public T Get<T>(Setting<T> ofGroup, T usual) =>
        Own.TryGetValue(ofGroup.Name, out var text) ? ofGroup.Parse(text.Trim()) : usual;

    /// <summary>Applies the broker's bounds, because they may have changed after the override.</summary>
    public int Bounded(Setting<int> ofGroup, Setting<int> usual, Setting<int> least, Setting<int> most) =>
        int.Max(Broker.Get(least), int.Min(Get(ofGroup, Broker.Get(usual)), Broker.Get(most)));

    /// <summary>Like <see cref="Bounded"/>, but the operator's own default may exceed the bounds.</summary>
    public int Chosen(Setting<int> ofGroup, Setting<int> usual, Setting<int> least, Setting<int> most) =>
        Broker.IsGiven(usual) && !Own.ContainsKey(ofGroup.Name)
            ? Broker.Get(usual)
            : Bounded(ofGroup, usual, least, most);
}
