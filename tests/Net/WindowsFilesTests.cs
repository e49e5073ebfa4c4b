using Testbed.Net;
using Xunit;

namespace Testbed.Tests.Net;

public sealed class WindowsFilesTests
{
    [Theory]
    [InlineData(@"C:\data", @"\\?\C:\data\aux.events-0\a.log")]
    [InlineData(@"D:\", @"\\?\D:\aux.events-0\a.log")]
    [InlineData(@"\\?\C:\data\", @"\\?\C:\data\aux.events-0\a.log")]
    [InlineData(@"\\server\share", @"\\?\UNC\server\share\aux.events-0\a.log")]
    public void Each_kind_of_root_gives_a_literal_path(string root, string expected) =>
        Assert.Equal(expected, WindowsFiles.Literal(root, "aux.events-0/a.log"));
}
