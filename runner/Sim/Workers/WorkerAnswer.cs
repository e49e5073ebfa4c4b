using System.Collections.Generic;
using System.Text.Json;
using System.Text.Json.Serialization;
using Testbed.Sim.Plans;

namespace Testbed.Runner.Sim.Workers;

/// <summary>A worker's result for one plan, sent as one line of JSON.</summary>
/// <param name="Outcome">The outcome, in the form stored in a saved failure.</param>
/// <param name="AcknowledgedCount">
/// The number of records that were acknowledged and therefore checked.
/// </param>
/// <param name="Marks">How often each rare branch was reached.</param>
public sealed record WorkerAnswer(
    PlanOutcome Outcome, long AcknowledgedCount, IReadOnlyDictionary<string, long> Marks)
{
    private static readonly JsonSerializerOptions Options = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    public static WorkerAnswer Read(string line) => JsonSerializer.Deserialize<WorkerAnswer>(line, Options)!;

    public string Write() => JsonSerializer.Serialize(this, Options);
}
