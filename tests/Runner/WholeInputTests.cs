using System.IO;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Operations.Records;
using Testbed.Operations.Text;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>A command refuses input that is too large before it runs out of memory.</summary>
public sealed class WholeInputTests(OwnBroker broker) : IClassFixture<OwnBroker>
{
    [Theory]
    [InlineData("format --config FILE")]
    [InlineData("test --input orders=FILE -- service")]
    [InlineData("reassign-partitions --execute --reassignment-json-file FILE --bootstrap-server BROKER")]
    [InlineData("groups --reset-offsets --group g --from-file FILE --dry-run --bootstrap-server BROKER")]
    [InlineData("sim replay FILE")]
    public async Task A_huge_file_is_refused_with_the_limit(string line)
    {
        using var folder = new TemporaryFolder();
        using (var file = File.Create(folder.PathOf("huge")))
        {
            file.SetLength(WholeInput.BytesMax + 1L);
        }

        var run = await Invocation.Run(
            line.Replace("BROKER", broker.Address).Replace("FILE", folder.PathOf("huge")).Split(' '));

        Assert.NotEqual(ExitCode.Ok, run.ExitCode);
        Assert.Contains($"it is larger than {WholeInput.BytesMax} bytes", run.Error);
    }

    [Fact]
    public void A_stream_without_a_length_is_counted()
    {
        using var fitting = WholeInput.Read(Pipe(100), bytesMax: 100);

        Assert.Equal(100, fitting.Length);
        Assert.Throws<IOException>(() => WholeInput.Read(Pipe(101), bytesMax: 100));

        static Utf8Stream Pipe(int sizeBytes) => new(new PieceStream(new byte[sizeBytes], piece: 7));
    }
}
