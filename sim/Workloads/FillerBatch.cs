using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Records;

namespace Testbed.Sim.Workloads;

/// <summary>Builds a batch of random records, for topics whose records no client follows.</summary>
internal static class FillerBatch
{
    public static RecordData Of(IShard shard, Prng random, int valueBytesMax, int count = 1)
    {
        var builder = new RecordBatchBuilder(shard.Buffers);
        var value = new byte[random.Between(1, valueBytesMax)];
        random.Fill(value);
        builder.Begin(RecordBatchOptions.Default);
        for (var i = 0; i < count; i++)
        {
            builder.Append(shard.WallMs, default, value);
        }
        var built = builder.Build();
        var bytes = built.Span.ToArray();
        built.Release();
        builder.Release();
        return RecordData.Copied(bytes);
    }
}
