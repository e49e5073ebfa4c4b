using System.IO;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Testbed.Compression;
using Xunit;

namespace Testbed.Tests.Engine.Compression;

/// <summary>Every codec works on every system, because none calls a library of the system.</summary>
public sealed class ManagedCodecsTests
{
    [Theory]
    [InlineData("Testbed.Compression")]
    [InlineData("K4os.Compression.LZ4")]
    [InlineData("Snappier")]
    [InlineData("System.IO.Hashing")]
    [InlineData("ZstdSharp")]
    public void Codecs_call_no_native_library(string name)
    {
        var folder = Path.GetDirectoryName(typeof(Codecs).Assembly.Location)!;
        using var file = new PEReader(File.OpenRead(Path.Combine(folder, $"{name}.dll")));
        Assert.Equal(0, file.GetMetadataReader().GetTableRowCount(TableIndex.ModuleRef));
    }
}
