namespace Testbed.Foundation;

/// <summary>
/// An event that the engine reports, such as an election or a truncation. Implement it as a small readonly
/// struct with a name in the past tense.
/// </summary>
public interface ITraceEvent
{
    /// <summary>The name shown in traces, in kebab-case, for example high-watermark-moved.</summary>
    string Name { get; }

    /// <summary>
    /// Called by listeners to read the event. Must add all fields, always in the same order.
    /// </summary>
    void Describe(ITraceFields fields);
}
