using System.IO;
using System.Linq;
using Xunit;

namespace Testbed.Tests.Fence;

/// <summary>Keeps the client for S3 out of the test projects of users.</summary>
public class TestingPackagesTests
{
    [Fact]
    public void Only_the_server_and_the_program_depend_on_the_AWS_SDK()
    {
        var users = TrackedFiles.All
            .Where(path => path.EndsWith("/packages.lock.json") && !path.StartsWith("tests/"))
            .Where(path => File.ReadAllText(Repository.Path(path)).Contains("\"AWSSDK."))
            .Select(path => path[..path.LastIndexOf('/')]);

        Assert.Equal(["runner", "runner/Operations", "runner/Server"], users.Order());
    }
}
