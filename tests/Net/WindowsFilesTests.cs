using Testbed.Net;
using Xunit;

namespace Testbed.Tests.Net;

public sealed class WindowsFilesTests
{
    private const string Drive = "Q:";

    [Theory]
    [InlineData($@"{Drive}\data", $@"{Drive}\data")]
    [InlineData($@"{Drive}\", Drive)]
    [InlineData($@"\\?\{Drive}\data\", $@"{Drive}\data")]
    [InlineData(@"\\server\share", @"UNC\server\share")]
    public void Each_kind_of_root_gives_a_literal_path(string root, string expected) =>
        Assert.Equal($@"\\?\{expected}\aux.events-0\a.log", WindowsFiles.Literal(root, "aux.events-0/a.log"));
}
