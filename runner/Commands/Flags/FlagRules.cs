using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;

namespace Testbed.Runner.Commands.Flags;

/// <summary>Validates combinations of flags, with the same error messages for all commands.</summary>
internal static class FlagRules
{
    /// <summary>Prints a warning on standard error of the running command.</summary>
    public static void Warn(this ParseResult parsed, string? warning)
    {
        if (warning is not null)
        {
            parsed.InvocationConfiguration.Error.WriteLine($"warning: {warning}");
        }
    }

    /// <summary>Returns true if the user gave the flag. A boolean flag set to false does not count.</summary>
    public static bool IsGiven(CommandResult result, Option flag) =>
        result.GetResult(flag) is not (null or OptionResult { Implicit: true })
        && (flag is not Option<bool> isOn || result.GetValue(isOn));

    /// <summary>Adds an error for each action flag (verb) that is given without the needed flag.</summary>
    public static void Require(CommandResult result, Option needed, params Option[] verbs)
    {
        foreach (var verb in verbs)
        {
            if (IsGiven(result, verb) && !IsGiven(result, needed))
            {
                result.AddError($"{verb.Name} needs {needed.Name}.");
            }
        }
    }

    /// <summary>Adds an error if the flag is given without any of the other flags.</summary>
    public static void Allow(CommandResult result, Option flag, params Option[] others)
    {
        if (!IsGiven(result, flag))
        {
            return;
        }
        var names = new List<string>();
        foreach (var other in others)
        {
            if (IsGiven(result, other))
            {
                return;
            }
            names.Add(other.Name);
        }
        result.AddError($"{flag.Name} goes with {string.Join(" or ", names)} only.");
    }

    /// <summary>Adds an error if both flags are given.</summary>
    public static void Exclude(CommandResult result, Option one, Option other)
    {
        if (IsGiven(result, one) && IsGiven(result, other))
        {
            result.AddError($"{one.Name} and {other.Name} exclude each other.");
        }
    }

    /// <summary>Returns true if exactly one of the flags is given; otherwise adds an error.</summary>
    public static bool RequireOne(CommandResult result, params Option[] flags)
    {
        var names = new List<string>();
        var givenCount = 0;
        foreach (var flag in flags)
        {
            names.Add(flag.Name);
            givenCount += IsGiven(result, flag) ? 1 : 0;
        }
        if (givenCount != 1)
        {
            var first = string.Join(", ", names.GetRange(0, names.Count - 1));
            result.AddError($"give exactly one of {first} and {names[^1]}.");
        }
        return givenCount == 1;
    }
}
