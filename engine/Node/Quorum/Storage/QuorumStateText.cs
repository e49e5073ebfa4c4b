using System.Text.Json;
using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// Formats and parses Kafka's `quorum-state` file, which holds one JSON object.
/// <code>
/// {"leaderId":1,"leaderEpoch":5,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA","data_version":1}
/// </code>
/// Version 0 has no directory id, and its additional fields are ignored. This class writes version 1. It adds
/// "isNewcomer":1 for a replica that started on an empty disk and has not caught up; Kafka ignores that
/// field.
/// </summary>
internal static class QuorumStateText
{
    public const string FileName = "quorum-state";

    public static string Format(ElectionState state) =>
        $"{{\"leaderId\":{state.Leader},\"leaderEpoch\":{state.Epoch},\"votedId\":{state.VotedFor.Node},"
        + $"\"votedDirectoryId\":\"{state.VotedFor.Directory}\","
        + (state.IsNewcomer ? "\"isNewcomer\":1," : "")
        + (state.HasLostLog ? "\"hasLostLog\":1," : "")
        + "\"data_version\":1}";

    /// <summary>
    /// Returns null if the text is malformed. The replica's epoch and vote are then unknown.
    /// </summary>
    public static ElectionState? TryParse(string text)
    {
        if (Parse(WithAsciiMinus(text)) is not { ValueKind: JsonValueKind.Object } fields
            || !TryNumber(fields, "data_version", out var version)
            || !TryNumber(fields, "leaderId", out var leader)
            || !TryNumber(fields, "leaderEpoch", out var epoch)
            || !TryNumber(fields, "votedId", out var voted)
            || version is not (0 or 1)
            || epoch < 0)
        {
            return null;
        }
        var directory = Uuid.Zero;
        if (version == 1
            && !(fields.TryGetProperty("votedDirectoryId", out var id)
                && Uuid.TryParse(id.GetRawText().Trim('"'), out directory)))
        {
            return null;
        }
        return new ElectionState(
            new LeaderEpoch(epoch), new NodeId(leader), new ReplicaKey(new NodeId(voted), directory))
        {
            IsNewcomer = fields.TryGetProperty("isNewcomer", out _),
            HasLostLog = fields.TryGetProperty("hasLostLog", out _),
        };
    }

    /// <summary>
    /// Earlier releases wrote the minus sign of the process's culture. That can be U+2212, and can have marks
    /// for the direction of writing around it.
    /// </summary>
    private static string WithAsciiMinus(string text) =>
        string.Concat(text.Replace('\u2212', '-').Split('\u061C', '\u200E', '\u200F'));

    private static bool TryNumber(JsonElement fields, string name, out int number)
    {
        number = 0;
        return fields.TryGetProperty(name, out var field)
            && field.ValueKind == JsonValueKind.Number
            && field.TryGetInt32(out number);
    }

    private static JsonElement? Parse(string text)
    {
        try
        {
            return JsonElement.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
