using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Testing.Common;

namespace Testbed.Runner.Commands.Test;

/// <summary>
/// Finds the secrets in a command line of `testbed test`, and names a variable for each. A replay line or a
/// saved test has those variables instead.
/// </summary>
internal sealed partial class TestSecrets(TestFlags flags)
{
    private readonly SortedDictionary<string, string> _values = new(StringComparer.Ordinal);    // by variable

    /// <summary>The variables that have been named.</summary>
    public IReadOnlyCollection<string> Variables => _values.Keys;

    public void AddTo(SecretFilter filter, ParseResult parsed)
    {
        filter.Add(TestFlags.GivenIn(parsed).SelectMany(In));
        filter.AddArguments(parsed.GetValue(flags.Service) ?? []);
    }

    /// <summary>Returns the secrets in a flag's value. The name of a topic or server makes none.</summary>
    public List<FoundSecret> In(GivenFlag flag)
    {
        var (option, text) = flag;
        if (option == flags.Variables || option == flags.Headers || option == flags.Overrides)
        {
            var start = Name().Match(text);
            var name = start.Groups["name"].Value;
            return SecretForms.InValue(name, text[start.Length..]).ConvertAll(it => it with
            {
                Start = start.Length + it.Start,
                Name = (option == flags.Variables ? name : name.ToUpperInvariant())
                    + (it.Name is null ? "" : $"_{it.Name.ToUpperInvariant()}"),
            });
        }
        if (option == flags.Services || option == flags.HttpServers || option == flags.Relays)
        {
            var start = text.IndexOf('=') + 1;
            return InUpperCase(option == flags.Services
                    ? SecretForms.InShellLine(text[start..])
                    : SecretForms.In(text[start..]))
                .ConvertAll(it => it with { Start = start + it.Start });
        }
        return option == flags.Posts ? InUpperCase(SecretForms.In(text[..Math.Max(text.LastIndexOf('='), 0)]))
            : flags.ForShell.Contains(option) ? InUpperCase(SecretForms.InShellLine(text))
            : [];
    }

    public static List<FoundSecret> InCommand(IReadOnlyList<string> words, int index) =>
        InUpperCase(SecretForms.InArgument(words, index));

    /// <summary>Names all variables in one order, so that a replay line and a saved test agree.</summary>
    public static TestSecrets Named(TestFlags flags, ParseResult typed)
    {
        var (secrets, command) = (new TestSecrets(flags), typed.GetValue(flags.Service) ?? []);
        var found = TestFlags.GivenIn(typed).SelectMany(secrets.In)
            .Concat(command.SelectMany((_, index) => InCommand(command, index)));
        found.ToList().ForEach(it => secrets.VariableOf(it));
        return secrets;
    }

    /// <summary>Prefers a variable that has this value already, as on a build server.</summary>
    public string VariableOf(FoundSecret secret)
    {
        var stem = NotInVariable().Replace(secret.Name!, "_");
        var own = Enumerable.Range(1, int.MaxValue).Select(number => number == 1 ? stem : $"{stem}_{number}")
            .First(name => _values.GetValueOrDefault(name, secret.Unquoted) == secret.Unquoted);
        var set = Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(name => SecretNames.IsSecret(name) && !NotInVariable().IsMatch(name))
            .Order(StringComparer.Ordinal);
        var variable = set.Prepend(own)
            .FirstOrDefault(name => Environment.GetEnvironmentVariable(name) == secret.Unquoted, own);
        _values[variable] = secret.Unquoted;
        return variable;
    }

    /// <summary>
    /// Returns the text that stands for a secret in a shell command. With :? the shell stops if the variable
    /// is not set.
    /// </summary>
    public string ReferenceIn(string line, FoundSecret secret) =>
        ShellLine.Variable(line, secret.Start, $"${{{VariableOf(secret)}:?}}");

    private static List<FoundSecret> InUpperCase(List<FoundSecret> secrets) =>
        secrets.ConvertAll(static it => it with { Name = it.Name!.ToUpperInvariant() });

    /// <summary>
    /// A blank also ends the name, because the message about that mistake quotes the value.
    /// </summary>
    [GeneratedRegex(@"^(?<name>[^=\s]*?)(=|:\s+|:(?![\w:.]*=.)|\s+|$)", RegexOptions.ExplicitCapture,
        SecretForms.MatchMsMax)]
    private static partial Regex Name();

    [GeneratedRegex(@"^(?=[0-9])|[^A-Za-z0-9_]", RegexOptions.None, SecretForms.MatchMsMax)]
    private static partial Regex NotInVariable();
}
