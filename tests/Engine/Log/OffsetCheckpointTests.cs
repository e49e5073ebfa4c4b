using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Log;
using Xunit;

namespace Testbed.Tests.Engine.Log;

public sealed class OffsetCheckpointTests
{
    private static readonly SortedDictionary<TopicPartition, Offset> Offsets = new()
    {
        [new("orders", 0)] = new(100),
        [new("orders", 1)] = new(7),
    };

    [Fact]
    public void A_file_is_read_back_with_its_number()
    {
        var stored = OffsetCheckpoint.TryRead(OffsetCheckpoint.Format(Offsets, writeNumber: 12))!;

        Assert.Equal(Offsets, stored.Offsets);
        Assert.Equal(12, stored.WriteNumber);
    }

    [Fact]
    public void A_file_of_Kafka_has_no_number()
    {
        var stored = OffsetCheckpoint.TryRead("0\n2\norders 1 7\norders 0 100\n")!;

        Assert.Equal(Offsets, stored.Offsets);
        Assert.Null(stored.WriteNumber);
    }

    /// <summary>A flip in the sign of the checksum only adds an entry of an unknown topic.</summary>
    [Fact]
    public void No_flipped_bit_changes_an_offset_unnoticed()
    {
        var bytes = Encoding.UTF8.GetBytes(OffsetCheckpoint.Format(Offsets, writeNumber: 12));
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            var flipped = bytes.ToArray();
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));

            if (OffsetCheckpoint.TryParse(Encoding.UTF8.GetString(flipped)) is { } believed)
            {
                Assert.Equal(Offsets, believed.Where(static it => it.Key.Topic == "orders"));
            }
        }
    }
}
