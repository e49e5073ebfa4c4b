using System.Globalization;
using System.Linq;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Platforms;

public sealed class LibraryTests
{
    private const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>CA1416 checks only the calls of marked methods.</summary>
    [Theory]
    [InlineData("testbed")]
    [InlineData("Testbed.Net")]
    [InlineData("Testbed.Testing.Simulation")]
    public void Each_native_function_names_its_systems(string assembly)
    {
        var native = Assembly.Load(assembly).GetTypes().SelectMany(static type => type.GetMethods(Static))
            .Where(static method => method.IsDefined(typeof(LibraryImportAttribute))
                || (method.IsDefined(typeof(DllImportAttribute)) && !method.Name.Contains('<')))
            .ToList();

        Assert.NotEmpty(native);
        Assert.DoesNotContain(native, static method => !method.IsDefined(typeof(OSPlatformAttribute))
            && !method.DeclaringType!.IsDefined(typeof(OSPlatformAttribute)));
    }

    [Fact]
    public void Interpolated_strings_ignore_the_culture()
    {
        CultureInfo.CurrentCulture = new CultureInfo("sv-SE");

        Assert.Equal("-1", NodeId.None.ToString());
    }
}
