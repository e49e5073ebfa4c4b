namespace Testbed.Tests.Planted;

/// <summary>
/// One change to a source file: the text <paramref name="Before"/>, which the file has exactly once, becomes
/// <paramref name="After"/>.
/// </summary>
/// <param name="File">Its path in the repository.</param>
/// <param name="Before">The original text.</param>
/// <param name="After">The text that replaces it in the copy.</param>
internal sealed record SourceEdit(string File, string Before, string After);
