using System;
using System.Collections.Generic;
using System.Net.Http;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>
/// Knows which clients of one start have timed out or lost their server, and have not been used since. Only
/// the exception tells, because a client may time out before its first call, or keep its connection.
/// </summary>
internal sealed class ClientFailures
{
    public const string Http = "HTTP";
    public const string Kafka = "Kafka";

    private const string MongoTimeouts = "*selecting a server*|Timed out waiting for a connection*";

    private readonly HashSet<string> _failed = [];

    public bool HasAny => _failed.Count > 0;

    /// <summary>Called for each exception on a fiber of the service, before any catch block.</summary>
    public void OnThrown(Exception error)
    {
        if (ClientOf(error) is { } client)
        {
            OnFailed(client);
        }
    }

    /// <param name="client">One of the constants, or the name of a <see cref="ServerProduct"/>.</param>
    public void OnFailed(string client) => _failed.Add(client);

    /// <inheritdoc cref="OnFailed"/>
    public void OnUsed(string client) => _failed.Remove(client);

    /// <summary>A program has its own copy of the types of database clients, so the name tells.</summary>
    private static string? ClientOf(Exception error) => (error, error.GetType().Name) switch
    {
        (HttpRequestException { StatusCode: null }, _) => Http,
        (KafkaException { Error.Code: ErrorCode.Local_TimedOut or ErrorCode.Local_Transport }, _) => Kafka,
        (_, "RedisTimeoutException" or "RedisConnectionException") => ServerProduct.Redis.Name,
        (_, "MongoConnectionException" or "MongoConnectionPoolPausedException") => ServerProduct.Mongo.Name,
        (TimeoutException, _) when Wildcards.Match(MongoTimeouts, error.Message) => ServerProduct.Mongo.Name,
        ({ InnerException: not null }, "NpgsqlException") => ServerProduct.Postgres.Name,

        // The classes 53 and 57 are for missing resources, cancellations and shutdowns.
        (_, "PostgresException") when error.Message is ['5', '3' or '7', ..] => ServerProduct.Postgres.Name,
        _ => null,
    };
}
