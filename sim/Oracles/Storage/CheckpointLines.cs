using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Parses Kafka's offset checkpoint files independently of the broker's code. A file has a version line, a
/// count line, and then lines of topic, partition and offset.
/// </summary>
internal static class CheckpointLines
{
    private const int HeaderLines = 2;
    private const char ChecksumSign = '#';

    /// <summary>
    /// Returns the partition's offset from the file content that would survive a power cut, or 0 if there is
    /// none.
    /// </summary>
    public static Offset Durable(SimDisk disk, string fileName, TopicPartition partition)
    {
        if (disk.Tree.Root.Durable.GetValueOrDefault(fileName) is not FileNode file)
        {
            return Offset.Zero;
        }
        var content = new byte[file.DurableLength];
        file.ReadDurable(0, content);
        var name = partition.ToString();
        return Read(content).FirstOrDefault(line => line.Name == name).Offset;
    }

    /// <summary>
    /// Returns all entries, or none of a file that a fault has damaged. Partitions are named like their
    /// directories, for example topic-7.
    /// </summary>
    public static IEnumerable<(string Name, Offset Offset)> Read(byte[] content)
    {
        var text = Encoding.UTF8.GetString(content);
        var lines = OffsetCheckpoint.TryParse(text) is null
            ? []
            : text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        foreach (var line in lines.Skip(HeaderLines).Where(static line => line[0] != ChecksumSign))
        {
            var columns = line.Split(' ');
            var offset = long.Parse(columns[2], CultureInfo.InvariantCulture);
            yield return ($"{columns[0]}-{columns[1]}", new Offset(offset));
        }
    }
}
