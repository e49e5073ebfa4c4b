using System;
using System.Buffers;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using Testbed.Operations;
using Testbed.Testing.Processes.Launchers;
using YamlDotNet.RepresentationModel;

namespace Testbed.Runner.Commands.Test;

/// <summary>The keys of one test, or those at the top of the file, as flags.</summary>
internal sealed class FileSection(FileKeys keys, YamlValues yaml)
{
    private static readonly SearchValues<char> ShellSigns = SearchValues.Create("|&;<>()$`\\\"'*?[#~\n");

    /// <summary>The variables in their values are not replaced yet.</summary>
    public List<FlagInFile> Flags { get; } = [];

    /// <summary>Null if the section has no command.</summary>
    public YamlNode? Command { get; private set; }

    /// <exception cref="CommandException">The key is unknown, or its value has the wrong form.</exception>
    public void Add(YamlNode key, YamlNode value)
    {
        var name = yaml.TextOf(key, "a key");
        var option = keys.Find(name);
        if (option is null && name != FileKeys.Command)
        {
            throw yaml.Mistake(key, Unknown(name));
        }
        if (YamlValues.IsEmpty(value))
        {
            throw yaml.Mistake(key, $"{name} has no value. Give it one, or remove the line.");
        }
        if (option is null)
        {
            Command = value;
        }
        else if (option is Option<string[]>)
        {
            Flags.AddRange(YamlValues.ItemsOf(value).SelectMany(item => FlagsOf(option, item)));
        }
        else
        {
            Flags.Add(new(option, SingleValueOf(option, value), key.Start.Line));
        }
    }

    /// <summary>A list gives the words. A text goes to the shell, unless it has only plain words.</summary>
    public string[] CommandWords()
    {
        if (Command is YamlSequenceNode words)
        {
            return
            [
                .. from word in words
                   select yaml.Expand(yaml.TextOf(word, FileKeys.Command), word.Start.Line),
            ];
        }
        var text = yaml.TextOf(Command!, FileKeys.Command).Trim();
        var plain = text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        var needsShell = text.AsSpan().ContainsAny(ShellSigns) || plain.FirstOrDefault("").Contains('=');
        return needsShell ? GuardedProcess.InShell(YamlValues.ExpandForShell(text)) : plain;
    }

    private string Unknown(string name)
    {
        if (name == FileKeys.Tests)
        {
            return $"{name} belongs at the start of a line.";
        }
        var advice = keys.Nearest(name) is { } nearest
            ? $"Did you mean {nearest}?"
            : "The keys are the flags of `testbed test --help` without their dashes.";
        return $"there is no key '{name}'. {advice}";
    }

    private string SingleValueOf(Option option, YamlNode value)
    {
        var name = FileKeys.NameOf(option);
        if (option == keys.Flags.Faults)
        {
            return string.Join(',', YamlValues.ItemsOf(value).Select(item => yaml.TextOf(item, name)));
        }
        var text = yaml.TextOf(value, name);
        return option is not Option<bool> ? text : text.ToLowerInvariant() switch
        {
            GivenFlag.On or "yes" or "on" => GivenFlag.On,
            GivenFlag.Off or "no" or "off" => GivenFlag.Off,
            _ => throw yaml.Mistake(value, $"{name} must be true or false."),
        };
    }

    private IEnumerable<FlagInFile> FlagsOf(Option option, YamlNode item)
    {
        var name = FileKeys.NameOf(option);
        if (item is not YamlMappingNode || keys.SeparatorOf(option) is not { } separator)
        {
            return [new(option, yaml.TextOf(item, name), item.Start.Line)];
        }
        var mayLackValue = option == keys.Flags.HttpServers || option == keys.Flags.Topics;
        return
            from entry in yaml.EntriesOf(item, "")
            let key = yaml.TextOf(entry.Key, name)
            let value = yaml.TextOf(entry.Value, $"{key} of {name}")
            select new FlagInFile(
                option, value is "" && mayLackValue ? key : key + separator + value, entry.Key.Start.Line);
    }
}

/// <summary>A flag with its line in the file.</summary>
internal sealed record FlagInFile(Option Option, string Value, long Line) : GivenFlag(Option, Value);
