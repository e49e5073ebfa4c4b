using System;
using System.Threading;
using Testbed.Testing.Simulation.Threads;
using Xunit;

namespace Testbed.Tests.Testing;

public sealed class PrivateFieldsTests
{
    [Fact]
    public void This_runtime_has_every_field() => Assert.Null(Record.Exception(PrivateFields.Check));

    [Fact]
    public void A_missing_field_is_named()
    {
        var error = Assert.Throws<PlatformNotSupportedException>(
            static () => PrivateFields.Find(typeof(CancellationTokenSource), "_renamed"));
        Assert.Contains("_renamed", error.Message);
    }
}
