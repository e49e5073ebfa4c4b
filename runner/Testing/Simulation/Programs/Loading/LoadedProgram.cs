using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>A program that is ready to start.</summary>
/// <param name="Context">Loads its libraries.</param>
/// <param name="Entry">Its rewritten assembly.</param>
/// <param name="Content">The folder with its appsettings.json, which is its working directory.</param>
internal sealed record LoadedProgram(ProgramContext Context, Assembly Entry, string Content) : ICoveredProgram
{
    IEnumerable<string> ICoveredProgram.CatchPlaces => CatchBlocks.Of(this);

    IEnumerable<Statement> ICoveredProgram.Stated => Statements.Of(this);

    public static LoadedProgram Of(Type type, ProgramContext tests) =>
        Checked(tests, type.Assembly.GetName().Name!);

    public static LoadedProgram At(string path, ProgramContext tests)
    {
        var full = Path.GetFullPath(path, tests.Build.Folder);
        var file = AssemblyFile.At(full) ?? throw new ArgumentException(
            File.Exists(full)
                ? $"{full} is no .NET assembly. Give the program's .dll from an ordinary build."
                : $"{full} does not exist. Build the program, and give the path of its .dll.",
            nameof(path));
        var isBesideTests = ProgramFiles.Names.Equals(tests.Build.Folder, Path.GetDirectoryName(full));
        return Checked(isBesideTests ? tests : ProgramContext.Of(full, tests), file.Name);
    }

    /// <summary>Returns the program's project and the projects beneath it.</summary>
    public List<AssemblyFile> OwnFiles()
    {
        var build = Context.Build;
        List<string> names = [Entry.GetName().Name!];
        List<AssemblyFile> files = [];
        for (var index = 0; index < names.Count; index++)
        {
            if (build.Find(names[index]) is { IsTestCode: false } file && !RewriteScope.IsShared(file.Name))
            {
                names.AddRange([.. file.References.Where(build.IsProject).Except(names)]);
                files.Add(file);
            }
        }
        return files;
    }

    private static LoadedProgram Checked(ProgramContext context, string name)
    {
        var file = context.Build.Find(name);
        if (file is null || context.Load(name).EntryPoint is null)
        {
            throw new InvalidOperationException(
                $"{name} has no Main method. Name the project that you would start with `dotnet run`.");
        }
        return file.IsTestCode
            ? throw new InvalidOperationException($"{name} is a test project. Give RunProgram a type of the "
                + "service's project; any public one will do.")
            : new LoadedProgram(context, context.Load(name), context.Build.ContentOf(name));
    }
}
