using System.Text;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Replaces tokens of a text, from left to right.</summary>
internal sealed class SqlEdits(string sql)
{
    private readonly StringBuilder _result = new();
    private int _copiedEnd;

    public void Replace(SqlToken first, SqlToken last, string text)
    {
        _result.Append(sql, _copiedEnd, first.Start - _copiedEnd).Append(text);
        _copiedEnd = last.End;
    }

    /// <summary>Gives a literal other content, and keeps its kind of quotes.</summary>
    public void ReplaceContent(SqlToken literal, string code)
    {
        if (code == literal.Value)
        {
            return;
        }
        var written = sql[literal.Start..literal.End];
        var quote = written[0] == '$' ? written[..(written.IndexOf('$', 1) + 1)] : "";
        var prefix = written[0] is 'e' or 'E' ? "E" : "";
        if (prefix is "" || !code.Contains("\\'"))
        {
            var text = quote is "" ? prefix + SqlRewriter.Literal(code) : quote + code + quote;
            Replace(literal, literal, text);
        }
    }

    public override string ToString() => _copiedEnd == 0 ? sql : $"{_result}{sql[_copiedEnd..]}";
}
