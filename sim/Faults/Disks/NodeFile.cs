using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Faults;

/// <summary>A file on a node's disk. The hidden file of the kept numbers counts like any other.</summary>
internal sealed record NodeFile(SimDisk Disk, string Path)
{
    private const string KeptNumbers = ".kept-numbers";

    /// <summary>Paths that differ only in their numbers are of one kind.</summary>
    public string Kind => string.Concat(Path.Where(static it => !char.IsDigit(it)));

    /// <summary>Null if the file does not exist.</summary>
    public byte[]? Bytes => Path == KeptNumbers ? Disk.Kept.Bytes() : Disk.Contents(Path);

    public static IEnumerable<NodeFile> AllOn(SimDisk disk) =>
        disk.FilePaths().Append(KeptNumbers).Select(path => new NodeFile(disk, path));

    /// <summary>Harms the file. The node must be down.</summary>
    /// <param name="harm">What happens to the file.</param>
    /// <param name="older">An earlier version. A flip mostly hits a byte that has changed since.</param>
    /// <param name="random">Chooses the place of a flip or a cut.</param>
    public void Harm(NodeFileHarm harm, byte[] older, Prng random)
    {
        var bytes = Bytes!;
        if (harm == NodeFileHarm.Flip && bytes.Length > 0)
        {
            var changed = Enumerable.Range(0, bytes.Length)
                .Where(at => at >= older.Length || bytes[at] != older[at]).ToList();
            var isAimed = changed.Count > 0 && random.Chance(3, 4);

            // Such a flip mostly turns a digit into another digit, so that a text stays well-formed.
            var (place, bit) = isAimed
                ? (changed[random.Below(changed.Count)], random.Below(3))
                : (random.Below(bytes.Length), random.Below(8));
            bytes[place] ^= (byte)(1 << bit);
        }
        Replace(harm switch
        {
            NodeFileHarm.Cut => bytes[..random.Below(int.Max(bytes.Length, 1))],
            NodeFileHarm.Zero => new byte[bytes.Length],
            NodeFileHarm.Delete => null,
            NodeFileHarm.Older => older,
            _ => bytes,
        });
    }

    /// <summary>Replaces the file, or deletes it if the bytes are null. The node must be down.</summary>
    public void Replace(byte[]? bytes)
    {
        if (Path == KeptNumbers)
        {
            Disk.Kept.Replace(bytes ?? []);
            Disk.IsTampered = true;
        }
        else
        {
            Disk.Tamper(Path, bytes);
        }
    }
}

/// <summary>What <see cref="NodeFile.Harm"/> does to a file.</summary>
internal enum NodeFileHarm
{
    Flip,
    Cut,
    Zero,
    Delete,

    /// <summary>Puts an earlier version in its place.</summary>
    Older,
}
