namespace Testbed.Log;

/// <summary>A note or a problem found while inspecting a log directory.</summary>
/// <param name="Level">The severity.</param>
/// <param name="File">The file name, as the caller passed it to the inspection.</param>
/// <param name="Text">The message for the user.</param>
public readonly record struct Finding(FindingLevel Level, string File, string Text);
