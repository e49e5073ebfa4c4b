using System;
using System.Collections.Generic;
using System.Globalization;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Node.Controller;
using Testbed.Operations;
using Testbed.Wire;

namespace Testbed.Runner.Commands.Configs;

/// <summary>
/// Parses a SCRAM credential as Kafka's tools take it: SCRAM-SHA-256=[name=alice,iterations=8192,password=x].
/// Its messages never quote the text, because it contains the password.
/// </summary>
internal sealed class ScramOption
{
    private const int SaltBytes = 24;

    private readonly Dictionary<string, string> _fields = new(StringComparer.Ordinal);

    /// <param name="flag">The flag, for messages.</param>
    /// <param name="mechanism">The text before the equals sign.</param>
    /// <param name="fields">The text in the brackets.</param>
    /// <param name="user">The user, unless the fields name one.</param>
    public ScramOption(string flag, string mechanism, string fields, string? user)
    {
        var usage = new CommandException(
            $"{flag}: write SCRAM-SHA-256=[{(user is null ? "name=USER," : "")}password=PASSWORD], or the "
                + "same with SCRAM-SHA-512; iterations=N may be added, "
                + $"from {ScramMechanism.IterationsMin} to {ScramMechanism.IterationsMax}",
            ExitCode.Usage);
        foreach (var field in fields.Split(','))
        {
            if (field.Split('=', 2) is not [var name, var value]
                || name.Trim() is not ("name" or "password" or "iterations" or "salt" or "saltedpassword"))
            {
                throw usage;
            }
            _fields[name.Trim()] = user is null && value is ['"', .. var quoted, '"'] ? quoted : value;
        }
        var hasSecret = _fields.GetValueOrDefault("password") is { Length: > 0 }
            || (user is null && Bytes("salt") is not null && Bytes("saltedpassword") is not null);
        var text = _fields.GetValueOrDefault("iterations", $"{ScramMechanism.IterationsMin}");
        Credential = hasSecret && ScramMechanism.Find(mechanism) is { } scram
            && (user ?? _fields.GetValueOrDefault("name")) is { Length: > 0 } owner
            && int.TryParse(text, CultureInfo.InvariantCulture, out var iterations)
            && iterations is >= ScramMechanism.IterationsMin and <= ScramMechanism.IterationsMax
                ? new ScramCredential(owner, scram, iterations)
                : throw usage;
    }

    public ScramCredential Credential { get; }

    public string Password => _fields["password"];

    /// <summary>Parses the value of --add-scram into the record that stores the credential.</summary>
    public static IMetadataRecord RecordOf(string flag, string text)
    {
        var parts = text.Split('=', 2);
        var option = new ScramOption(
            flag, parts[0].Trim(), parts[^1].Trim() is ['[', .. var fields, ']'] ? fields : "", null);
        var (credential, salt) =
            (option.Credential, option.Bytes("salt") ?? SystemRandom.Bytes(SaltBytes));
        return ScramAlteration.RecordOf(credential, salt, option._fields.ContainsKey("password")
            ? credential.Mechanism.Salt(option.Password, salt, credential.Iterations)
            : option.Bytes("saltedpassword"));
    }

    private byte[]? Bytes(string name) =>
        _fields.GetValueOrDefault(name) is { Length: > 0 } text ? TypedBase64.TryDecode(text) : null;
}
