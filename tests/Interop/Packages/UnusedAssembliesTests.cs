using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop.Packages;

public sealed class UnusedAssembliesTests
{
    [Fact]
    public void The_program_refers_to_no_assembly_that_its_file_leaves_out()
    {
        var targets = XDocument.Load(Path.Join(RepositoryFolder.Root, "runner", "Release.targets"));
        var pattern = targets.Descendants("UnusedAssemblies").Single().Value;
        var unused = new Regex(pattern, RegexOptions.NonBacktracking);
        var used = new HashSet<string>();

        AddWithReferences(new AssemblyName("testbed"), used);

        Assert.Matches(unused, "Microsoft.AspNetCore.Mvc.Core");
        Assert.Contains("Microsoft.AspNetCore.Routing", used);
        Assert.DoesNotContain(used, name => unused.IsMatch(name));
    }

    /// <summary>
    /// The core of .NET does not refer to ASP.NET Core, and names assemblies that it lacks.
    /// </summary>
    private static void AddWithReferences(AssemblyName name, HashSet<string> used)
    {
        if (name.Name!.Split('.')[0] is not ("System" or "netstandard" or "mscorlib") && used.Add(name.Name))
        {
            Array.ForEach(Assembly.Load(name).GetReferencedAssemblies(), it => AddWithReferences(it, used));
        }
    }
}
