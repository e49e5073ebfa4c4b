using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Operations.Stores;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>The store on a real S3 server. Each test has its own prefix.</summary>
[Collection(S3Sessions.Collection)]
public sealed class S3StoreTests(S3Server server) : ObjectStoreContract, IClassFixture<S3Server>
{
    private readonly string _prefix = $"tests/{Guid.NewGuid():N}";

    [TheoryWith(Need.S3)]
    [MemberData(nameof(Cases))]
    public Task The_contract_holds(string name) => Check(name);

    [FactWith(Need.S3)]
    public Task Two_prefixes_of_a_bucket_do_not_see_each_other() => Run(async (shard, store) =>
    {
        using var other = StoreSession.Open(shard, S3Sessions.AccessOf(server.SettingsOf(_prefix + "2")));
        await PutAll(store, "a/1");
        await PutAll(other, "a/2", "b/2");
        await Begin(other, "a/3");

        Ok(await other.Delete("a/1"));

        Assert.Equal("a/1", await Keys(store, StoreEntryKind.Objects));
        Assert.Equal("a/", await Keys(store, StoreEntryKind.Folders));
        Assert.Equal("", await Keys(store, StoreEntryKind.Uploads));
        Assert.Equal("a/2 b/2", await Keys(other, StoreEntryKind.Objects));
    });

    [FactWith(Need.S3)]
    public async Task A_prefix_may_be_empty_or_have_other_characters_than_keys()
    {
        await Run(server.SettingsOf("ä b+c"), async (_, store) =>
        {
            await PutAll(store, "a/1");
            Assert.Equal("a/1", await Keys(store, StoreEntryKind.Objects));
        });
        await Run(async (_, store) => await PutAll(store, "a"));

        await Run(server.SettingsOf(""), async (_, store) =>
        {
            await AssertContent(store, $"{_prefix}/a", Bytes(1));
            Assert.Equal("tests/", await Keys(store, StoreEntryKind.Folders));
        });
    }

    [TheoryWith(Need.S3)]
    [InlineData("remote.log.storage.s3.access.key.id")]
    [InlineData("remote.log.storage.s3.secret.access.key")]
    public Task Wrong_credentials_fail_each_operation_and_stay_secret(string setting) =>
        Run(new(server.SettingsOf(_prefix)) { [setting] = "mistaken-key" }, async (_, store) =>
        {
            var problem = Assert.Single(await ProblemsOfAll(store));

            Assert.Contains("does not accept the credentials", problem);
            Assert.Contains(setting, problem);
            Assert.DoesNotMatch("mistaken|testbed-", problem + store.Name);
        });

    [TheoryWith(Need.S3)]
    [InlineData("delete", "p/a/10")]
    [InlineData("keep", "p/a/1 p/a/10 p/a/2")]
    [InlineData("default", "p/a/1 p/a/10 p/a/2")]
    public async Task A_deletion_frees_the_space_of_a_versioned_bucket_on_request(string mode, string left)
    {
        var settings = new Dictionary<string, string>(server.SettingsOf(""))
        {
            ["remote.log.storage.url"] = $"s3://{mode}/p",
        };
        if (mode != "default")
        {
            settings["remote.log.storage.s3.old.versions"] = mode;
        }
        await server.CreateBucket(mode);
        using var connector = new S3Connector(S3Sessions.AccessOf(settings));
        var client = await connector.Client(default);
        await client.PutBucketVersioningAsync(
            new() { BucketName = mode, VersioningConfig = new() { Status = "Enabled" } });

        await Run(settings, async (_, store) =>
        {
            await PutAll(store, "a/1", "a/10", "a/2");
            await PutAll(store, "a/2");
            foreach (var result in new[] { await store.Delete("a/1"), await store.Delete("a/2") })
            {
                Assert.Equal((true, mode == "default"), (result.IsOk, result.Notice is not null));
            }
            Assert.Equal("a/10", await Keys(store, StoreEntryKind.Objects));
        });

        var versions = (await client.ListVersionsAsync(mode)).Versions.Where(static it => it.Key[^1] != '/');
        Assert.Equal(left, string.Join(' ', versions.Select(static it => it.Key).Distinct().Order()));
    }

    /// <summary>SeaweedFS denies a write that would create the bucket.</summary>
    [FactWith(Need.S3)]
    public Task A_missing_bucket_fails_each_operation() => Run(
        new(server.SettingsOf("")) { ["remote.log.storage.url"] = "s3://absent/prefix" },
        async (_, store) =>
        {
            var problems = await ProblemsOfAll(store);

            Assert.Equal("the bucket absent does not exist; create it, or correct the URL", problems[0]);
            Assert.All(problems, static it => Assert.Matches("absent (does not exist|is denied; check)", it));
        });

    [FactWith(Need.Long | Need.S3)]
    public async Task A_killed_server_fails_each_operation_and_returns_with_its_objects()
    {
        // Writes to a restarted server are slow, so the other tests keep theirs.
        var own = new S3Server();
        try
        {
            await own.InitializeAsync();
            await using var session = new StoreSession(S3Sessions.AccessOf(own.SettingsOf(_prefix)));
            await On(session, async store =>
            {
                var upload = await Begin(store, "joined");
                Ok(await store.CompleteUpload(upload, [Ok(await store.PutPart(upload, 1, Bytes(9))).Tag!]));
                Ok(await store.Put("put", Bytes(100_000)));
            });

            await own.Kill();
            await On(session, static async store =>
                Assert.Contains("cannot be reached", Assert.Single(await ProblemsOfAll(store))));
            await own.Start();

            await On(session, static async store =>
            {
                await AssertContent(store, "joined", Bytes(9));
                await AssertContent(store, "put", Bytes(100_000));
            });
        }
        finally
        {
            await own.DisposeAsync();
        }
    }

    private protected override Task Run(Func<IShard, IObjectStore, EngineTask> body) =>
        Run(server.SettingsOf(_prefix), body);

    private static Task Run(
        Dictionary<string, string> settings, Func<IShard, IObjectStore, EngineTask> body) =>
        S3Sessions.Run(S3Sessions.AccessOf(settings, pageEntries: PageEntries), body);

    private static Task On(StoreSession session, Func<IObjectStore, EngineTask> body) => session.Run(
        async (_, store) =>
        {
            await body(store);
            return true;
        },
        default);

    /// <summary>Runs each kind of operation, which must fail. Returns the distinct problems.</summary>
    private static async EngineTask<List<string>> ProblemsOfAll(IObjectStore store)
    {
        var upload = new StoreUpload("key", "id");
        var listings = Enum.GetValues<StoreEntryKind>().Select(kind => store.List(kind, "", null)).ToList();
        EngineOp<StoreResult>[] others =
        [
            store.Read("key", 0, new byte[1]), store.Put("key", Bytes(1)), store.Delete("key"),
            store.BeginUpload("key"), store.PutPart(upload, 1, Bytes(1)),
            store.CompleteUpload(upload, ["tag"]), store.AbortUpload(upload),
        ];
        var results = new List<StoreResult>();
        foreach (var listing in listings)
        {
            results.Add((await listing).Result);
        }
        foreach (var other in others)
        {
            results.Add(await other);
        }
        Assert.All(results, static result => Assert.Equal(StoreStatus.Failed, result.Status));
        return [.. results.Select(static result => result.Problem!).Distinct()];
    }
}
