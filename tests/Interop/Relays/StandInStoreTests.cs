using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using System.Xml.Linq;
using Testbed.Tests.Shared;
using Xunit;
using static Testbed.Tests.Interop.TappedStandIn;

namespace Testbed.Tests.Interop;

/// <summary>
/// A service reads its writes back from the stand-in. A line of a script is a request, its body,
/// the status of the response, a part of the response, and further headers.
/// </summary>
public sealed class StandInStoreTests : IDisposable
{
    private readonly TappedStandIn _server = new();

    public void Dispose() => _server.Dispose();

    [Fact]
    public Task A_resource_can_be_read_overwritten_and_deleted() => Play(_server, """
        GET /users/7 | | 200 | {}
        PUT /users/7 | old | 200 | {}
        PUT /users/7 | new | 200 | {}
        PUT /users/7 | other | 412 | | If-None-Match: *
        GET /users/7 | | 200 | new
        DELETE /users/7 | | 200 | {}
        GET /users/7 | | 404 |
        """);

    [Fact]
    public Task Documents_have_versions_and_conflicts() => Play(_server, """
        GET /i/_doc/1 | | 404 | 'found':false
        PUT /i/_create/1 | {'a':1} | 201 | 'result':'created'
        PUT /i/_create/1 | {'a':2} | 409 | version_conflict_engine_exception
        POST /i/_update/1 | {'doc':{'b':2}} | 200 | '_version':2
        GET /i/_doc/1 | | 200 | '_source':{'a':1,'b':2}
        PUT /i/_doc/1?if_seq_no=0&if_primary_term=1 | {} | 409 |
        PUT /i/_doc/2?version=7&version_type=external | {'a':7} | 201 | '_version':7
        PUT /i/_doc/2?version=7&version_type=external | {'a':6} | 409 |
        POST /i/_doc | {'a':7} | 201 |
        POST /i/_doc | {'a':7} | 201 |
        POST /i/_count | {'query':{'term':{'a':7}}} | 200 | 'count':3
        POST /i/_search | {'query':{'ids':{'values':['1']}}} | 200 | '_source':{'a':1,'b':2}}]
        DELETE /i/_doc/1 | | 200 | 'result':'deleted'
        DELETE /i/_doc/1 | | 404 | 'result':'not_found'
        POST /i/_update/1 | {'doc':{'b':3}} | 404 | document_missing_exception
        POST /i/_mget | {'ids':['1']} | 200 | 'found':false
        """);

    [Fact]
    public Task Elasticsearch_refuses_missing_documents_and_broken_bodies() => Play(_server, """
        POST /i/_update/1 | {'doc':{'a':1}} | 404 | document_missing_exception
        PUT /i/_doc/1?if_seq_no=5&if_primary_term=1 | {} | 409 | version_conflict_engine_exception
        PUT /i/_doc/1?if_seq_no=5 | {} | 400 | action_request_validation_exception
        DELETE /i/_doc/1 | | 404 | not_found
        PUT /i/_doc/1 | {'a': | 400 | document_parsing_exception
        POST /i/_update/1 | {'doc': | 400 | x_content_parse_exception
        POST /i/_search | {'query': | 400 | x_content_parse_exception
        POST /i/_bulk | {'delete':{'_id':'1'}} | 400 | newline
        POST /i/_bulk | {'index': | 400 |
        POST /i/_count | | 200 | 'count':0
        POST /i/_update/1 | {'doc':{'a':1},'doc_as_upsert':true} | 201 | 'result':'created'
        POST /i/_update/1 | {'doc':{'a':1}} | 200 | 'result':'noop'
        """);

    [Fact]
    public async Task A_broken_document_fails_only_its_own_item()
    {
        await _server.Send("POST /i/_bulk", "{'index':{}}\n{'a':\n{'index':{}}\n{'a':1}\n");

        Assert.Equal(["POST /i/_bulk {\"a\":1}"], _server.Results);
    }

    [Fact]
    public Task A_bool_query_combines_its_clauses() => Play(_server, """
        POST /i/_doc | {'a':1,'b':[{'c':1}]} | 201 |
        POST /i/_doc | {'a':1,'b':[{'c':2}]} | 201 |
        POST /i/_count | {'query':{'bool':{'filter':[{'term':{'a':1}}]}}} | 200 | 'count':2
        POST /i/_count | {'query':{'bool':{'must':[{'term':{'a':1}},{'term':{'b.c':2}}]}}} | 200 | 'count':1
        POST /i/_count | {'query':{'bool':{'must_not':{'terms':{'b.c':[1,2]}}}}} | 200 | 'count':0
        """);

    [Fact]
    public Task A_client_of_Elasticsearch_can_set_up_its_index() => Play(_server, """
        GET / | | 200 | 'number':'8.
        HEAD /i | | 200 |
        PUT /i | {} | 200 | 'acknowledged':true
        PUT /i | {} | 400 | resource_already_exists_exception
        PUT /_index_template/t | {} | 200 | 'acknowledged':true
        POST /i/_refresh | | 200 | _shards
        GET /i | | 501 | that operation
        """, "User-Agent: elasticsearch-py/8.17");

    [Fact]
    public Task An_unknown_request_of_Elasticsearch_gets_no_answer() => Play(_server, """
        POST /i/_search | {'query':{'match':{'a':'x'}}} | 501 | the query match
        POST /i/_count | {'query':{'bool':{'filter':[{'range':{}}]}}} | 501 | the query range
        POST /i/_count | {'query':{'bool':{'should':[]}}} | 501 | the clause should
        POST /i/_search | {'sort':['a']} | 501 | the member sort
        GET /i/_search?q=a | | 501 | the parameter q
        POST /i/_update/1 | {'script':'ctx._source.a++'} | 501 | the member script
        POST /i/_delete_by_query | {} | 501 | that operation
        """);

    [Fact]
    public Task An_unknown_request_of_S3_gets_no_answer() => Play(_server, """
        GET /s/a?tagging | | 501 | that operation
        GET /s?versions | | 501 | that operation
        DELETE /s/a | | 501 | the header If-Match | If-Match: *
        PUT /s/b | | 501 | versions | x-amz-copy-source: s/a?versionId=1
        HEAD /s | | 200 |
        PUT /s | | 200 |
        POST / | | 200 | {} | Authorization: AWS4-HMAC-SHA256 Credential=a/1/eu/sns/aws4_request, Signature=1
        """, S3);

    [Fact]
    public async Task A_file_or_a_status_answers_what_the_stand_in_lacks()
    {
        using var folder = new TemporaryFolder();
        Directory.CreateDirectory(folder.PathOf("s"));
        await File.WriteAllTextAsync(folder.PathOf("s/a"), "abc");
        using var server = new TappedStandIn(folder.Path, "api PUT /s/b=204", "api GET /s/c=403");

        await Play(server, """
            GET /s/a | | 206 | bc | Range: bytes=1-
            GET /s/a?tagging | | 200 | abc
            PUT /s/b?acl | | 204 |
            GET /s/c | | 403 |
            """, S3);
    }

    [Fact]
    public Task Objects_can_be_copied_listed_and_deleted() => Play(_server, """
        PUT /s/in/a%20b | abc | 200 |
        PUT /s/in/a%20b | xyz | 412 | PreconditionFailed | If-None-Match: *
        PUT /s/b | | 200 | <CopyObjectResult | x-amz-copy-source: s/in/a%20b
        GET /s/b | | 206 | bc | Range: bytes=1-
        GET /s?list-type=2&delimiter=/ | | 200 | <CommonPrefixes><Prefix>in/</Prefix>
        GET /s?list-type=2&max-keys=1 | | 200 | <NextContinuationToken>b<
        GET /s?list-type=2&continuation-token=b | | 200 | false</IsTruncated><Contents><Key>in/a b<
        DELETE /s/b | | 204 |
        GET /s/b | | 404 | NoSuchKey
        PUT /s/c | | 404 | NoSuchKey | x-amz-copy-source: s/b
        GET /s/never-written | | 404 | NoSuchKey
        """, S3);

    [Fact]
    public async Task An_upload_in_parts_is_one_result_once_it_is_complete()
    {
        var begun = XElement.Parse((await _server.Send("POST /s/a?uploads", "", S3)).Body);
        var id = begun.Elements().Last().Value;
        const string Tag = "<ETag>187ef4436122d1cc2f40dc2b92f0eba0</ETag>";
        const string Parts = $"<Complete><Part><PartNumber>2</PartNumber>{Tag}</Part></Complete>";

        await Play(_server, $"""
            PUT /s/a?uploadId={id}&partNumber=1 | cd | 200 |
            POST /s/a?uploadId={id} | {Parts} | 400 | InvalidPart
            PUT /s/a?uploadId={id}&partNumber=2 | ab | 200 |
            POST /s/a?uploadId={id} | {Parts} | 200 | <Key>a</Key>
            GET /s/a | | 200 | ab
            """, S3);

        Assert.Equal(["POST /s/a ab"], _server.Results);
        Assert.Equal(200, (await _server.Send($"POST /s/a?uploadId={id}", Parts, S3)).Status);    // a retry
    }

    [Fact]
    public async Task A_file_goes_before_stored_data()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("a"), "from the file");
        using var server = new TappedStandIn(folder.Path, "api PUT=201");

        await Play(server, """
            PUT /a | stored | 201 | from the file
            GET /a | | 200 | from the file
            """);
    }

    [Fact]
    public async Task A_response_can_have_any_status()
    {
        using var server = new TappedStandIn(null, "api POST /write=204", "api /full/*=507", "api get=404");

        await Play(server, """
            POST /write?db=a | cpu value=1 | 204 |
            POST /other | | 200 | {}
            PUT /full/a | x | 507 |
            GET /full/a | | 507 |
            GET /a | | 404 |
            PUT /a | x | 200 |
            GET /a | | 200 | x
            """);
    }

    private static async Task Play(TappedStandIn server, string script, params string[] headers)
    {
        foreach (var step in script.Split('\n').Select(it => it.Split('|', StringSplitOptions.TrimEntries)))
        {
            var (status, body) = await server.Send(step[0], step[1], [.. headers, .. step[4..]]);

            Assert.Equal($"{step[0]} {step[2]}", $"{step[0]} {status}");
            Assert.Contains(step[3], body);
        }
    }
}
