using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Confluent.Kafka;

namespace Testbed.Tests.Interop;

/// <summary>Tries a login with Confluent.Kafka, which requests its own OAuth tokens.</summary>
internal static class ConfluentLogin
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    public static Dictionary<string, string> SettingsOf(Login login)
    {
        var settings = login.Librdkafka;
        if (login.Mechanism == Login.Bearer)
        {
            settings["sasl.oauthbearer.method"] = "oidc";
            settings["sasl.oauthbearer.token.endpoint.url"] = login.TokenUrl!;
            settings["sasl.oauthbearer.client.id"] = login.User;
            settings["sasl.oauthbearer.client.secret"] = login.Password;
        }
        return settings;
    }

    /// <summary>Writes a record and reads it back. Returns "ok" or the first error.</summary>
    public static Task<string> Try(Login login) => Task.Factory.StartNew(
        () => WriteAndRead(login), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static string WriteAndRead(Login login)
    {
        var refused = new TaskCompletionSource<string>();
        using var producer = new ProducerBuilder<Null, string>(SettingsOf(login))
            .SetLogHandler(static (_, _) => { })
            .SetErrorHandler((_, error) => refused.TrySetResult(error.Reason))
            .Build();
        var sent = producer.ProduceAsync(SecureNodes.Topic, new() { Value = login.Name });
        if (Task.WaitAny([sent, refused.Task], Limit) != 0 || sent.IsFaulted)
        {
            return sent.Exception?.Message ?? (refused.Task.IsCompleted ? refused.Task.Result : "timed out");
        }
        var settings = new ConsumerConfig(SettingsOf(login))
        {
            GroupId = "unused",
            EnableAutoCommit = false,
            FetchWaitMaxMs = 10,
        };
        using var consumer =
            new ConsumerBuilder<Null, string>(settings).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(sent.Result.TopicPartitionOffset);
        return consumer.Consume(Limit)?.Message.Value == login.Name ? "ok" : "the record was not read";
    }
}
