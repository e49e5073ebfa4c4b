using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Testing;

/// <summary>A fenced block of a Markdown page. Its context is the HTML comment just above it.</summary>
internal sealed record ManualBlock(string Page, string Language, string Text, string Context = "")
{
    private static readonly Regex Fenced = Pattern(
        @"(?s)^(<!--(?<context>((?!-->).)*)-->\n)? *```(?<language>\S*)\n(?<text>.*?)^ *```");

    /// <summary>The files of the checkout that git does not ignore.</summary>
    public static IReadOnlyList<string> Files { get; } =
    [
        .. ProcessRun.WaitFor(new ProcessStartInfo(
                "git", ["-C", RepositoryFolder.Root, "ls-files", "-zco", "--exclude-standard"]))
            .Succeeded().Split('\0').Where(static it => File.Exists(Path.Join(RepositoryFolder.Root, it))),
    ];

    public static IEnumerable<string> Pages => Files.Where(static it => Path.GetExtension(it) == ".md");

    public static IEnumerable<ManualBlock> Of(string page) => Fenced.Matches(Read(page))
        .Select(static match => match.Groups)
        .Select(it => new ManualBlock(page, it["language"].Value, it["text"].Value, it["context"].Value));

    public static string Read(string path) => File.ReadAllText(Path.Join(RepositoryFolder.Root, path));

    public static Regex Pattern(string text) =>
        new(text, RegexOptions.Multiline | RegexOptions.ExplicitCapture, Regex.InfiniteMatchTimeout);
}
