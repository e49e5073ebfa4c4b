namespace Testbed.Testing.Simulation.Runs;

/// <summary>The first call of Produce that has records for a topic.</summary>
/// <param name="Name">The name of the topic.</param>
/// <param name="FirstCount">The number of the records.</param>
/// <param name="HasTimestamps">Whether the test has set the timestamp of one.</param>
internal sealed record InputTopic(string Name, int FirstCount, bool HasTimestamps);
