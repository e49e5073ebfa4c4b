using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text;
using Testbed.Operations;
using Testbed.Runner.Commands.Records;
using Testbed.Runner.Commands.Test;
using Testbed.Testing.Processes.Setup;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Trials;

/// <summary>The forms of an input file. In the tables, ' stands for a double quote.</summary>
public sealed class InputFilesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("{'a': 1}\n\n {'a': 2}", "1={'a': 1}|3= {'a': 2}")]
    [InlineData("[\n  {\n    'a': 1\n  },\n\n  {'a': [2, 3]}\n]\n", "2={'a':1}|6={'a':[2,3]}")]
    [InlineData("[{'a': 1},\n {'a': 2}]", "1={'a':1}|2={'a':2}")]
    [InlineData("\uFEFF{\r\n\t'a': 1\r\n}\r\n{\r\n\t'a': 2\r\n}", "1={'a':1}|4={'a':2}")]
    [InlineData("{'a': 1}\n{\n'a': 2}", "1={'a':1}|2={'a':2}")]
    [InlineData("{\n'a b': 'é \\' \\u00e9\\\\', 'n': 1.50\n}", "1={'a b':'é \\' \\u00e9\\\\','n':1.50}")]
    [InlineData("[\n1\n]\n[\n2\n]", "1=[1]|4=[2]")]
    [InlineData("[1, 2]\n[3]", "1=[1, 2]|2=[3]")]
    [InlineData("one\rtwo\r", "1=one|2=two")]
    [InlineData("one\rtwo\nthree", "1=one\rtwo|2=three")]
    [InlineData("[\r{'a': 1},\r{'a': 2}\r]", "2={'a':1}|3={'a':2}")]
    [InlineData("```json\n[\n{'a': 1}\n]\n```\n", "3={'a':1}")]
    [InlineData("```\none\n```", "2=one")]
    [InlineData("[INFO] up\n[WARN] down", "1=[INFO] up|2=[WARN] down")]
    public void A_clear_form_is_read_without_a_warning(string text, string records)
    {
        var files = Files();

        Assert.Equal(records, Shown(files.Topic("orders", Save("in", text)).Lines));
        Assert.Empty(files.Warnings);
    }

    [Theory]
    [InlineData("in", "{\n{'a':1}\n{'a':2}", 3, "line 1 is not a JSON object")]
    [InlineData("in", "{'a':\n{'a':1}", 2, "line 1 is not a JSON object")]
    [InlineData("in.json", "{'a':1}\nbroken\n{'a':2}", 3, "line 2 is not a JSON object")]
    [InlineData("in", "{'a':1}{'a':2}", 1, "line 1 is not a JSON object")]
    [InlineData("in.json", "[{'a':1},{'a':2}]", 2, "name the file *.jsonl")]
    [InlineData("in.jsonl", "[{'a':1},{'a':2}]", 1, "name the file *.json.")]
    [InlineData("in", "{\n'orders': [{}, {}]\n}", 1, "the items of \"orders\"")]
    [InlineData("in", "\b\u0001\r\u0002", 1, "give a folder")]
    [InlineData("in", "text\n```\ncode\n```", 4, "line 2 is a Markdown fence")]
    public void A_doubtful_form_gets_a_warning(string name, string text, int count, string words)
    {
        var files = Files();

        Assert.Equal(count, files.Topic("orders", Save(name, text)).Lines.Count);
        Assert.Contains(words, Assert.Single(files.Warnings));
    }

    [Theory]
    [InlineData("[\n\n  {\n    'a': 1\n    'b': 2\n  }\n]", "broken in line 5")]
    [InlineData("[\n{'a':1},\n{'a':2},\n]", "broken in line 4")]
    [InlineData("[\n{'a':1}\n{'a':2}\n{'a':3}\n]", "broken in line 3")]
    [InlineData("{\n  'a': 1\n}\n{\n  'a':", "broken in line 5")]
    [InlineData("// orders\n{\n  'a': 1\n}", "broken in line 1")]
    [InlineData("[\n]", "its array is empty")]
    [InlineData("Orders:\n```json\n{'a':1}\n```", "line 2 is a Markdown fence")]
    [InlineData("{\n'a': 1\n}", "--input-json", "--key-separator", ":")]
    public void A_broken_file_is_refused(string text, string words, params string[] flags)
    {
        var error = Assert.Throws<CommandException>(() => Files(flags).Topic("orders", Save("in", text)));

        Assert.Equal(ExitCode.Usage, error.ExitCode);
        Assert.Contains(words, error.Message);
    }

    [Theory]
    [InlineData("id,to\r\n007,'a, b\n\nc'\r\n2,5' wide\r\n",
        "2={'id':'007','to':'a, b\\n\\nc'}|5={'id':'2','to':'5\\' wide'}")]
    [InlineData("\uFEFFsep=;\nid;sum;;\n1;2,50;;\n;;;\n\n", "3={'id':'1','sum':'2,50'}")]
    [InlineData("id\tLast, first\n1\tKöln", "2={'id':'1','Last, first':'Köln'}")]
    [InlineData("id, to\r1, 'a,b'\r", "2={'id':'1','to':'a,b'}")]
    [InlineData("name\n'a;b'", "2={'name':'a;b'}")]
    [InlineData("id;Price, EUR\n1;2,5", "2={'id':'1','Price, EUR':'2,5'}")]
    [InlineData("Name, first;Sum, EUR\nA, B;1,5", "2={'Name, first':'A, B','Sum, EUR':'1,5'}")]
    [InlineData("sep=;\na,b;c,d\n1,2;3,4", "3={'a,b':'1,2','c,d':'3,4'}")]
    [InlineData("a,b\tc,d\n1,2\t3,4", "2={'a,b':'1,2','c,d':'3,4'}", "in.tsv")]
    [InlineData("Last, first\nDoe, Jane", "2={'Last, first':'Doe, Jane'}", "in.TSV")]
    public void Each_row_of_a_CSV_file_is_an_object(string text, string records, string name = "in.csv") =>
        Assert.Equal(records, Shown(Files().Topic("orders", Save(name, text)).Lines));

    [Theory]
    [InlineData("a,b\n1,2\n1,2,3", "line 3 has 3 fields")]
    [InlineData("a,b\n1,'2\n3,4", "quotes of the row in line 2")]
    [InlineData("a,a\n1,2", "has 'a' twice")]
    [InlineData("a,,c\n1,2,3", "column 2 has no name")]
    [InlineData(",a\n0,1", "index=False")]
    [InlineData("a,b;c,d\n1,2;3,4", "semicolons or commas")]
    [InlineData("a,b\n1,K\uFFFDln", "line 2 is not UTF-8")]
    public void A_broken_CSV_file_is_refused(string text, string words) => Assert.Contains(
        words, Assert.Throws<CommandException>(() => Files().Topic("orders", Save("in.csv", text))).Message);

    [Fact]
    public void Lines_with_JSON_keys_stay_lines()
    {
        var files = Files("--key-separator", " ");

        Assert.Equal("1={} [1]|2={} [2]", Shown(files.Topic("orders", Save("in", "{} [1]\n{} [2]")).Lines));
        Assert.Empty(files.Warnings);
    }

    [Fact]
    public void A_folder_has_a_record_in_each_file_and_the_numbers_go_on()
    {
        var files = Files();
        Save(".gitkeep", "");
        Save("2.bin", "\uFEFF\0\r\n");

        var bodies = files.Bodies(Save("10.bin", "a\nb"));
        var records = files.Topic("orders", _folder.Path).Lines;

        Assert.Equal("1=\uFEFF\0\r\n|2=a\nb", Shown(records));
        Assert.Equal([1, 2, 3, 4], bodies.Concat(records).Select(static it => it.Number));
    }

    private static InputFiles Files(params string[] words)
    {
        var (flags, command) = (new RecordFormatFlags("--input-json"), new Command("test"));
        flags.AddTo(command);
        return new(flags, command.Parse(words), Stream.Null, []);
    }

    private static string Shown(IEnumerable<InputLine> lines) => string
        .Join('|', lines.Select(static it => $"{it.InFile}={Encoding.UTF8.GetString(it.Bytes.Span)}"))
        .Replace('"', '\'');

    private string Save(string name, string text)
    {
        File.WriteAllText(_folder.PathOf(name), text.Replace('\'', '"'));
        return _folder.PathOf(name);
    }
}
