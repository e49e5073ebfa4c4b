using System;

namespace Testbed.Foundation;

/// <summary>
/// Reads Base64 as Java does. The last letter can have bits that belong to no byte, and in a text that a
/// person has made up they are seldom zero. Java ignores these bits, but .NET refuses the text.
/// </summary>
internal static class TypedBase64
{
    private const int BitsPerLetter = 6;

    /// <summary>Returns null if the text is not Base64. The padding is optional.</summary>
    public static byte[]? TryDecode(string text)
    {
        var letters = text.TrimEnd('=');
        var missing = -letters.Length & 3;
        var bytes = new byte[(letters.Length + missing) / 4 * 3];

        // Letters in place of the padding turn the unused bits into a further byte, which is then dropped.
        return missing < 3 && (text.Length == letters.Length || text.Length == letters.Length + missing)
            && Convert.TryFromBase64String(letters + new string('A', missing), bytes, out var count)
            && count == bytes.Length
                ? bytes[..(letters.Length * BitsPerLetter / 8)]
                : null;
    }
}
