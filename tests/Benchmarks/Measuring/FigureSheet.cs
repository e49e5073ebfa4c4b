using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Benchmarks;

/// <summary>Collects the samples of each figure, and reports their median and their spread.</summary>
/// <param name="report">Receives the row, the column and the text of a cell.</param>
internal sealed class FigureSheet(Action<string, string, string> report)
{
    private readonly OrderedDictionary<(string Row, string Column, string Unit), List<double>> _samples = [];
    private readonly HashSet<(string Row, string Column)> _cold = [];

    public static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return sorted[sorted.Count / 2];
    }

    /// <summary>Adds one sample. The row is the first cell of a row in the page of figures.</summary>
    public void Add(string row, string column, double value, string unit)
    {
        _samples.TryAdd((row, column, unit), []);
        _samples[(row, column, unit)].Add(value);
    }

    /// <summary>Reports a cell that is no median, such as an exact count.</summary>
    public void Set(string row, string column, string text) => report(row, column, text);

    /// <summary>Notes that a runtime was still compiling while it was measured.</summary>
    public void MarkCold(string row, string column) => _cold.Add((row, column));

    /// <summary>Reports and forgets the samples.</summary>
    public void Flush()
    {
        foreach (var ((row, column, unit), values) in _samples)
        {
            var (format, remark) = (FormatOf(values), _cold.Contains((row, column)) ? ", not yet warm" : "");
            var spread = $"{values.Min().ToString(format)} to {values.Max().ToString(format)}";
            report(row, column, $"{Median(values).ToString(format)} {unit} ({spread}){remark}");
        }
        Clear();
    }

    public void Clear() => _samples.Clear();

    private static string FormatOf(List<double> values) => Median(values) switch
    {
        >= 10 => "N0",
        _ when values.TrueForAll(double.IsInteger) => "N0",
        >= 1 => "N1",
        _ => "N2",
    };
}
