using System;
using System.IO;

namespace Testbed.Operations.Text;

/// <summary>
/// Reads the input that a command must hold as a whole, and refuses what would not fit into its memory. The
/// refusal is an <see cref="IOException"/>, which each caller reports with the name of its flag.
/// </summary>
internal static class WholeInput
{
    private const int BlockBytes = 64 * 1024;

    /// <summary>A text takes two bytes for each letter, and its parser makes several copies.</summary>
    public static int BytesMax { get; } =
        (int)long.Min(512 * 1024 * 1024, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16);

    public static string ReadText(string path)
    {
        using var file = File.OpenRead(path);
        using var reader = new StreamReader(Read(file));
        return reader.ReadToEnd();
    }

    public static MemoryStream Read(Stream input) => Read(input, BytesMax);

    /// <summary>A pipe or a device has no length, so the bytes are counted too.</summary>
    public static MemoryStream Read(Stream input, int bytesMax)
    {
        Require(input.CanSeek ? input.Length : 0, bytesMax);
        var (all, block) = (new MemoryStream(), new byte[BlockBytes]);
        for (int count; (count = input.Read(block)) > 0;)
        {
            Require(all.Length + count, bytesMax);
            all.Write(block, 0, count);
        }
        all.Position = 0;
        return all;
    }

    public static void Require(long sizeBytes, int bytesMax)
    {
        if (sizeBytes > bytesMax)
        {
            throw new IOException($"it is larger than {bytesMax} bytes, the limit with this much memory");
        }
    }
}
