namespace Testbed.Sim.Recording;

/// <summary>
/// A field of a recorded event. The value of a text field is an index into <see cref="RunRecording.Texts"/>.
/// </summary>
public readonly record struct EventField(string Name, bool IsText);
