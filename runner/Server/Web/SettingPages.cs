using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Unicode;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Cluster;
using Testbed.Operations.Sessions;
using Testbed.Wire;

namespace Testbed.Server.Web;

/// <summary>
/// Shows and changes the settings of a topic, of a broker, or with broker=all those of all brokers.
/// </summary>
internal sealed class SettingPages(WebCall call, ClientSession session)
{
    private const string AllBrokers = "all";

    private string? Topic => call["topic"];

    private ConfigResourceKind Kind => Topic is null ? ConfigResourceKind.Broker : ConfigResourceKind.Topic;

    private string Name => Topic ?? (call.Required("broker") is not AllBrokers and var id ? id : "");

    private DescribedConfigSource OwnSource => Topic is not null ? DescribedConfigSource.DynamicTopic
        : Name is "" ? DescribedConfigSource.DynamicDefaultBroker
        : DescribedConfigSource.DynamicBroker;

    public async Task List()
    {
        var topicId = Topic is null ? null : $"{(await TopicPages.Describe(session, Topic, call)).Id}";
        await call.Respond(
            (await Describe(Name)).OrderBy(static it => it.Name, StringComparer.Ordinal).Select(
            it => new
            {
                topicId,
                it.Name,
                it.Value,
                it.IsDefault,
                it.IsReadOnly,
                it.IsSensitive,
                source = ConfigTypeNames.Source(it.Source),
                documentation = SettingDocumentation.Of(it.Name),
            }));
    }

    /// <summary>
    /// The body is the value, because URLs are logged. An empty body removes the setting. A change that would
    /// delete records gets status 409 with what would go, unless it is confirmed.
    /// </summary>
    public async Task Change()
    {
        var body = await call.Body(Limits.StringMaxBytes, "no setting can be longer");
        var value = body.Count == 0 ? null
            : Utf8.IsValid(body) ? Encoding.UTF8.GetString(body)
            : throw WebCall.Refusal(400, "give the value in UTF-8");
        var change = new AlterConfigOp(call.Required("name"), value);
        await Check(change);
        var outcome = await session.Query(
            it => it.AlterConfigs(Kind, Name, [change], ClientSession.ChangeTimeoutMs), call.Cancel);
        ThrowIfFailed(outcome.Error, outcome.Message);
        await call.Respond(new { changed = change.Name });
    }

    private static void ThrowIfFailed(ErrorCode error, string? message)
    {
        if (error != ErrorCode.None)
        {
            throw new CommandException(error == ErrorCode.BrokerNotAvailable
                ? "this broker is down or unknown; only a running broker shows its settings"
                : ClientErrors.Words(error, message)) { Error = error };
        }
    }

    private async Task Check(AlterConfigOp change)
    {
        var topic = Topic is null ? null : await TopicPages.Describe(session, Topic, call);
        var all = await Describe(Name is "" ? await AnyBroker() : Name);
        if (change.Value is null && all.FirstOrDefault(it => it.Name == change.Name) is { } setting
            && setting.Synonyms.All(it => it.Source != OwnSource))
        {
            throw new CommandException($"{change.Name} has no value of its own here, so nothing was changed");
        }
        var warning = await DeletionWarning.Ask(session, Kind, Name, [change], call.Cancel);
        if (topic is not null && TopicPages.IsInternal(topic)
            && warning is { Deletions: [_, ..] } or { Text: not null })
        {
            throw new CommandException(
                $"the cluster keeps its own state in {topic.Name}, and this change could delete a part of "
                    + "it");
        }
        if (warning?.Text is { } text && call["confirmed"] is null)
        {
            throw WebCall.Refusal(409, text);
        }
    }

    private async Task<string> AnyBroker()
    {
        var cluster = await session.Query(static it => it.DescribeCluster(WebCall.TimeoutMs), call.Cancel);
        return $"{cluster.Brokers[0].Id}";
    }

    private async Task<IReadOnlyList<DescribedConfig>> Describe(string name)
    {
        var result = await session.Run(
            it => new Admin(it).DescribeConfigs(Kind, [name], WebCall.TimeoutMs), call.Cancel);
        ThrowIfFailed(result.Error, result.Message);
        var described = result.Value![0];
        if (described.Error == ErrorCode.UnknownTopicOrPartition)
        {
            throw ClientErrors.NoSuchTopic(name);
        }
        ThrowIfFailed(described.Error, described.Message);
        return described.Entries;
    }
}
