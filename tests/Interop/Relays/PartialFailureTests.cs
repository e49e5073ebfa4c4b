using System;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Testbed.Testing.Processes.Relays;
using Xunit;
using static Testbed.Tests.Interop.TappedStandIn;

namespace Testbed.Tests.Interop;

/// <summary>HTTP requests whose status does not tell what the server has done.</summary>
public sealed class PartialFailureTests : IDisposable
{
    private const string Signed = "Authorization: AWS4-HMAC-SHA256 Credential=a";
    private const string Deletion =
        "<Delete><Object><Key>a</Key></Object><Object><Key>b</Key></Object></Delete>";

    private readonly TappedStandIn _server = new();

    public void Dispose() => _server.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_refused_item_of_bulk_reaches_no_server_and_is_no_result(bool isForwarded)
    {
        using var front = new TappedStandIn(isForwarded ? _server.Url : null);
        FailInPart(front);

        var (status, body) = await front.Send("POST /i/_bulk", Bulk("index", 1, 2, 3));

        Assert.Equal((200, true), (status, body.Contains("'errors':true")));
        Assert.Equal([201, 429, 201], StatusesIn(body));
        Assert.Equal(["POST /i/_bulk {\"n\":1}", "POST /i/_bulk {\"n\":3}"], front.Results);
        Assert.Equal(404, (await front.Send("GET /i/_doc/2")).Status);
        Assert.Equal(200, (await front.Send("GET /i/_doc/3")).Status);
    }

    [Fact]
    public async Task The_writes_of_one_document_are_refused_together()
    {
        FailInPart(_server);

        var (_, body) = await _server.Send("POST /i/_bulk", Bulk("index", 1, 2, 3, 2));

        Assert.Equal([201, 429, 201, 429], StatusesIn(body));
    }

    [Fact]
    public async Task An_item_that_the_server_itself_refuses_is_no_result()
    {
        var (_, body) = await _server.Send("POST /i/_bulk", Bulk("create", 1, 1, 2));

        Assert.Equal([201, 409, 201], StatusesIn(body));
        Assert.Equal(2, _server.Results.Count());
    }

    [Theory]
    [InlineData(false, "DELETE /s/b", 404)]
    [InlineData(true, "", 200)]
    public async Task A_signed_deletion_reaches_a_real_server_unchanged_or_not_at_all(
        bool isForwarded, string result, int statusOfB)
    {
        using var front = new TappedStandIn(isForwarded ? _server.Url : null);
        await front.Send("PUT /s/b", "", S3);
        FailInPart(front);

        var (status, body) = await front.Send("POST /s?delete", Deletion, S3, Signed);

        Assert.Equal((200, true), (status, body.Contains("<Error><Key>a</Key><Code>InternalError")));
        Assert.Equal(result, string.Concat(front.Results.Skip(1)));
        Assert.Equal(statusOfB, (await front.Send("GET /s/b", "", S3)).Status);
    }

    [Theory]
    [InlineData("PUT /s/b", "x-amz-copy-source: s/a")]
    [InlineData("POST /s/b?uploadId=1", "Accept: */*")]
    public async Task A_long_call_of_S3_can_fail_after_its_status(string line, string header)
    {
        FailInPart(_server);

        var (status, body) = await _server.Send(line, "", S3, header);

        Assert.Equal((200, true), (status, body.Contains("<Error><Code>InternalError")));
        Assert.Empty(_server.Results);
        Assert.DoesNotContain("<Key>", (await _server.Send("GET /s", "", S3)).Body);
    }

    [Theory]
    [InlineData(
        "AmazonSQS.SendMessageBatch",
        "{'Entries':[{'Id':'0','MessageBody':'a'},{'Id':'1','MessageBody':'b'}]}",
        "'Failed':[{'Id':'0',",
        "{'Entries':[{'Id':'','MessageBody':'b'}]}")]
    [InlineData(
        "Kinesis_20131202.PutRecords",
        "{'StreamName':'s','Records':[{'Data':'a'},{'Data':'b'}]}",
        "'FailedRecordCount':1",
        "{'StreamName':'s','Records':[{'Data':'b'}]}")]
    [InlineData(
        "Firehose_20150804.PutRecordBatch",
        "{'Records':[{'Data':'a'},{'Data':'b'}]}",
        "'FailedPutCount':1",
        "{'Records':[{'Data':'b'}]}")]
    [InlineData(
        "DynamoDB_20120810.BatchWriteItem",
        "{'RequestItems':{'t':[{'PutRequest':'a'}],'u':[{'PutRequest':'b'}]}}",
        "'UnprocessedItems':{'t':[{'PutRequest':'a'}]}",
        "{'RequestItems':{'u':[{'PutRequest':'b'}]}}")]
    public async Task A_batch_of_AWS_names_its_failed_entry(
        string action, string request, string error, string result)
    {
        FailInPart(_server);

        var (status, body) = await _server.Send("POST /", request, $"X-Amz-Target: {action}", Signed);
        Assert.Equal((200, true), (status, body.Contains(error)));
        Assert.Equal([$"POST / {result.Replace('\'', '"')}"], _server.Results);

        Assert.DoesNotContain(error, (await _server.Send("POST /", request, $"X-Amz-Target: {action}")).Body);
        Assert.Equal(3, _server.Results.Count());
    }

    [Fact]
    public async Task A_write_can_take_effect_and_still_get_500()
    {
        _server.Tap.FailsAfterEffect = true;

        Assert.Equal(200, (await _server.Send("GET /a")).Status);
        Assert.Equal(500, (await _server.Send("PUT /a", "new")).Status);

        Assert.Equal((200, "new"), await _server.Send("GET /a"));
        Assert.Equal(["PUT /a new"], _server.Results);
    }

    private static void FailInPart(TappedStandIn server) =>
        server.Tap.Plan("", ProxyActionKind.Fail, ServerFailures.InPart);

    private static string Bulk(string verb, params int[] ids) =>
        string.Concat(ids.Select(id => $"{{'{verb}':{{'_id':'{id}'}}}}\n{{'n':{id}}}\n"));

    private static int[] StatusesIn(string body)
    {
        var items = JsonNode.Parse(body.Replace('\'', '"'))!["items"]!.AsArray();
        return [.. items.Select(it => (int)it![0]!["status"]!)];
    }
}
