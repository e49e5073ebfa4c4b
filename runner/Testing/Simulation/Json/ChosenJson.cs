using System.Collections.Generic;
using System.Text.Json;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Json;

/// <summary>The styles of JSON that the test of a run has chosen for its topics.</summary>
internal sealed class ChosenJson
{
    private const string AllTopics = "";

    private readonly Dictionary<string, RecordJson> _styles = [];    // by topic

    public static ChosenJson Of(PartSet parts) => parts.Get(static () => new ChosenJson());

    /// <param name="options">The options of the style.</param>
    /// <param name="topic">Null for each topic without a style of its own.</param>
    public void Choose(JsonSerializerOptions options, string? topic) =>
        _styles[topic ?? AllTopics] = new RecordJson(options, refusesUnmatched: true);

    /// <summary>Returns null if the test has chosen nothing for the topic.</summary>
    public RecordJson? For(string topic) =>
        _styles.GetValueOrDefault(topic) ?? _styles.GetValueOrDefault(AllTopics);
}
