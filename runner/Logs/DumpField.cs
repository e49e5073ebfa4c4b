namespace Testbed.Runner.Logs;

/// <summary>One column of a dumped row.</summary>
/// <param name="Name">The JSON property name.</param>
/// <param name="Column">The column heading, padded to the width of the column.</param>
/// <param name="Value">An integer, a boolean, a string or null.</param>
internal readonly record struct DumpField(string Name, string Column, object? Value);
