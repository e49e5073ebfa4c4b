using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Text;
using System.Text.Json;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>A simulated machine ends lines as Linux does, because the bytes of records steer a run.</summary>
internal static class LineEndShims
{
    private const string End = "\n";

    [Replaces(typeof(Environment))]
    public static string get_NewLine() => End;

    [Replaces(typeof(string))]
    public static string ReplaceLineEndings(string self) => self.ReplaceLineEndings(End);

    [FiltersResult("System.Text.StringBuilder::AppendLine")]
    public static StringBuilder OfBuilder(StringBuilder text)
    {
        text.Length -= Environment.NewLine.Length;
        return text.Append('\n');
    }

    [FiltersResult(
        "System.IO.TextWriter|System.IO.StringWriter|System.IO.StreamWriter::.ctor",
        "System.IO.File|System.IO.FileInfo::CreateText|AppendText")]
    public static object OfWriter(object writer)
    {
        // An override of the property could need fields that its constructor has not set yet.
        if (OperatingSystem.IsWindows()
            && writer.GetType().GetMethod("set_NewLine")?.DeclaringType == typeof(TextWriter))
        {
            ((TextWriter)writer).NewLine = End;
        }
        return writer;
    }

    [Replaces(typeof(JsonSerializerOptions))]
    public static JsonSerializerOptions New() => new() { NewLine = End };

    [Replaces(typeof(JsonSerializerOptions))]
    public static JsonSerializerOptions New(JsonSerializerDefaults defaults) =>
        new(defaults) { NewLine = End };

    [Intercepts("System.IO.File::WriteAllLines|AppendAllLines")]
    public static object? OfFile(MethodBase method, object? self, object?[] arguments)
    {
        if (arguments is [_, IEnumerable<string> lines, ..])
        {
            var types = Array.ConvertAll(method.GetParameters(), static one => one.ParameterType);
            (types[1], arguments[1]) = (typeof(string), string.Concat(lines.Select(static it => it + End)));
            var name = method.Name.Replace("Lines", "Text", StringComparison.Ordinal);
            method = typeof(File).GetMethod(name, types)!;
        }
        return Probes.Proceed(method, self, arguments);
    }
}
