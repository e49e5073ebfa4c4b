using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Relays;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>The test is both the driver and the server, and sees what each gets from the relay.</summary>
public sealed class MongoRelayTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ScriptedRelay _tap;

    public MongoRelayTests()
    {
        _listener.Start();
        _tap = new(new("127.0.0.1", ((IPEndPoint)_listener.LocalEndpoint).Port));
    }

    public void Dispose()
    {
        _tap.Dispose();
        _listener.Dispose();
    }

    [Fact]
    public async Task A_command_passes_and_keeps_the_shape_of_released_replay_lines()
    {
        var (seen, answer) = await Exchange(Insert(isOrdered: true));

        Assert.Equal([1, 2, 3], IdsIn(seen));
        Assert.Null(MongoFailures.NameOf(answer));
        var request = _tap.Requests.Single();
        Assert.Equal(("insert", "insert t [{_id: 1}, {_id: 2}, {_id: 3}]"), (request.Shape, request.Shown));
    }

    [Theory]
    [InlineData(true, new long[] { 1 })]
    [InlineData(false, new long[] { 1, 3 })]
    public async Task A_write_error_leaves_the_other_statements_in_effect(bool isOrdered, long[] written)
    {
        _tap.Plan("insert", ProxyActionKind.Fail, ServerFailures.InPart);

        var (seen, answer) = await Exchange(Insert(isOrdered));

        Assert.Equal(written, IdsIn(seen));
        Assert.True(answer.IsTrue("ok"));
        Assert.Equal(1, answer.Documents("writeErrors").Single().Number("index"));
    }

    [Theory]
    [InlineData("majority", 100, true, 64L, false)]
    [InlineData("majority", 0, true, 189L, true)]
    [InlineData(null, 0, true, 189L, true)]
    [InlineData(2, 0, false, 189L, false)]
    [InlineData(1, 100, true, null, false)]
    public async Task A_write_concern_error_fits_the_concern_and_follows_the_whole_write(
        object? nodes, int timeoutMs, bool isRetryable, long? code, bool hasLabel)
    {
        var insert = Insert(isOrdered: true);
        insert["writeConcern"] = new BsonFields { ["w"] = nodes, ["wtimeout"] = timeoutMs };
        insert["txnNumber"] = 7L;
        insert.Remove(nodes is null ? "writeConcern" : "", isRetryable ? "" : "txnNumber");
        _tap.FailsAfterEffect = true;

        var (seen, answer) = await Exchange(insert);

        Assert.Equal([1, 2, 3], IdsIn(seen));
        Assert.Equal(code, answer.Document("writeConcernError")?.Number("code"));
        Assert.Equal((true, hasLabel), (answer.IsTrue("ok"), answer.Has("errorLabels")));
    }

    [Fact]
    public async Task An_error_in_a_transaction_aborts_it()
    {
        var insert = Insert(isOrdered: true);
        (insert["txnNumber"], insert["autocommit"]) = (7L, false);
        _tap.Plan("insert", ProxyActionKind.Fail, CallFailure.Error);

        var (seen, answer) = await Exchange(insert);

        Assert.Equal(("abortTransaction", 7), (seen.FirstName, seen.Number("txnNumber")));
        Assert.Equal(["TransientTransactionError"], (List<object?>)answer["errorLabels"]!);
    }

    [Fact]
    public async Task A_login_shows_no_values_and_never_fails()
    {
        await Exchange(new() { ["saslStart"] = 1, ["payload"] = "hidden" });

        Assert.Equal(("saslStart", false), (_tap.Requests.Single().Shown, _tap.Requests.Single().CanFail));
    }

    private static BsonFields Insert(bool isOrdered) => new()
    {
        ["insert"] = "t",
        ["ordered"] = isOrdered,
        ["documents"] = BsonFields.ListOf(Enumerable.Range(1, 3).Select(id => BsonFields.Of("_id", id))),
    };

    private static long[] IdsIn(BsonFields insert) =>
        [.. insert.Documents("documents").Select(it => it.Number("_id")!.Value)];

    private static async Task<MongoMessage> Read(TcpClient from)
    {
        var (end, queue) = (new LinkEnd(from.GetStream()), new ByteQueue());
        await end.Require(sizeof(int));
        queue.Add(await end.Read(BsonCodec.SizeOf(end.Unread)));
        return MongoMessage.Take(queue)!;
    }

    /// <summary>Returns the command as the server sees it, and the response of the relay.</summary>
    private async Task<(BsonFields Seen, BsonFields Answer)> Exchange(BsonFields command)
    {
        using var driver = new TcpClient("127.0.0.1", _tap.Relay.Address.Port);
        await driver.GetStream().WriteAsync(MongoMessage.Request(command));
        using var server = await Deadline.Of(_listener.AcceptTcpClientAsync());
        var seen = await Deadline.Of(Read(server));
        await server.GetStream().WriteAsync(seen.Response(BsonFields.Of("ok", 1.0)));
        return (seen.Body, (await Deadline.Of(Read(driver))).Body);
    }
}
