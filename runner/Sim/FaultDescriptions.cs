using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Xml.Linq;
using Testbed.Sim.Faults;

namespace Testbed.Runner.Sim;

/// <summary>
/// Provides descriptions of the fault kinds and their parameters. Reads the fault types' doc comments from
/// the XML file that the compiler writes next to the assembly.
/// </summary>
public sealed class FaultDescriptions
{
    private readonly Dictionary<string, XElement> _types;    // keyed by "T:" and the full type name

    /// <exception cref="CommandException">The XML documentation file is missing.</exception>
    public FaultDescriptions()
    {
        var path = Path.Combine(AppContext.BaseDirectory, $"{typeof(Fault).Assembly.GetName().Name}.xml");
        try
        {
            _types = XDocument.Load(path).Descendants("member")
                .ToDictionary(static member => member.Attribute("name")!.Value, StringComparer.Ordinal);
        }
        catch (IOException)
        {
            throw new CommandException(
                $"'{path}' with the fault descriptions is missing: install it next to testbed.");
        }
    }

    public string WhatItDoes(FaultKind kind) => Text(Of(kind)?.Element("summary"));

    /// <summary>
    /// Returns the parameters of a fault kind, named as in plan files, with their descriptions.
    /// </summary>
    public IEnumerable<KeyValuePair<string, string>> Parameters(FaultKind kind)
    {
        var told = Of(kind)?.Elements("param").ToList() ?? [];
        foreach (var parameter in kind.Type.GetConstructors().SelectMany(static made => made.GetParameters()))
        {
            var words = told.Find(element => element.Attribute("name")?.Value == parameter.Name);
            yield return new(JsonNamingPolicy.CamelCase.ConvertName(parameter.Name!), Text(words));
        }
    }

    private XElement? Of(FaultKind kind) => _types.GetValueOrDefault($"T:{kind.Type.FullName}");

    private static string Text(XElement? element) =>
        string.Join(' ', (element?.Value ?? "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
}
