using System;
using Xunit;

namespace Testbed.Tests.Testing;

/// <summary>The package's build file tunes .NET's compiler in a test project.</summary>
public sealed class CompilerSettingsTests
{
    [Theory]
    [InlineData("System.Runtime.TieredCompilation.CallCountThreshold", "1024")]
    [InlineData("System.Runtime.TieredCompilation.CallCountingDelayMs", "0")]
    public void The_test_process_has_the_setting(string name, string value) =>
        Assert.Equal(value, AppContext.GetData(name));
}
