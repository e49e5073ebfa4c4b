using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Http;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>The effects of failed calls, outages, slow calls and deployments.</summary>
public sealed class EverydayFaultTests
{
    private readonly List<int> _saved = [];

    [Theory]
    [InlineData("fail,101,before,commit,in,3,0", "1 2 3 3", 2)]
    [InlineData("fail,101,before,commit,in,3,0,1,timed-out", "1 2 3 3 3", 3)]
    [InlineData("fail,101,before,next-consume,in,1,0", "1 2 3", 2)]
    [InlineData("outage,101,before,produce,out,2,4000,0,refused", "1 2 3", 1)]
    [InlineData("outage,101,before,produce,out,2,310000,0,refused", "1 2 3", 2)]
    [InlineData("outage,101,before,commit,in,2,310000", "1 2 2 3", 2)]
    [InlineData("deploy,101,after,consume,in,2,30000", "1 2 3", 2)]
    [InlineData("deploy,101,after,consume,in,2,30000,0,refused", "1 2 2 3", 2)]
    public void A_call_to_Kafka_fails(string fault, string copies, int starts) =>
        LambdaSearch.Passes(LambdaSearch.With(fault), cluster =>
        {
            Assert.Equal(starts, AimedFaultTests.Copy(cluster).StartCount);
            Assert.Equal(copies, string.Join(' ', cluster.ReadAll<Null, int>("out")));
        });

    [Theory]
    [InlineData("fail,101,before,fake,db.save,2,0,2,error", "1 2 3", 4)]
    [InlineData("slow,101,before,fake,db.save,2,200000", "1 2 3", 1)]
    [InlineData("slow,101,before,fake,db.save,2,310000", "1 2 2 3", 2)]
    public void A_service_that_a_fault_ends_starts_again(string fault, string saved, int starts) =>
        LambdaSearch.Passes(LambdaSearch.With(fault), cluster =>
        {
            Assert.Equal(starts, Save(cluster, _saved.Add).StartCount);
            Assert.Equal(saved, string.Join(' ', _saved));
        });

    [Fact]
    public void A_long_wait_for_quiet_is_no_hang() => LambdaSearch.Passes(
        LambdaSearch.With("fail,101,before,fake,db.save,1,0"),
        static cluster =>
        {
            Save(cluster, static _ => { });
            var before = cluster.Elapsed;
            cluster.RunUntilQuiet(TimeSpan.FromMinutes(11));
            Assert.InRange((cluster.Elapsed - before).TotalMinutes, 11, 14);
        });

    [Fact]
    public void A_fault_does_not_excuse_an_exception_that_stays() => Assert.Contains(
        $"Verdict: {ScenarioPromises.ServiceRuns}",
        LambdaSearch.Fails(
            LambdaSearch.With("fail,101,before,fake,db.save,1,0"),
            static cluster => Save(cluster, static _ => throw new FormatException())));

    [Fact]
    public void The_summary_names_the_exception_that_has_ended_a_service() => Assert.Matches(
        "saver was started again after a fault had ended it with .*TimeoutException",
        LambdaSearch.Passes(
            new() { MaxTest = 10, Faults = ClusterFaults.Network },
            cluster => Save(cluster, _saved.Add)));

    [Fact]
    public void The_summary_names_the_calls_without_a_fault() => Assert.Contains(
        "no fault was aimed at commit in, consume in, fake db.save.\n",
        LambdaSearch.Passes(
            new() { MaxTest = 1, Faults = ClusterFaults.None }, cluster => Save(cluster, _saved.Add)));

    [Fact]
    public void Uncommitted_work_is_a_risk() => Assert.Contains(
        "Risk uncommitted-offset: The group g had read but not committed in-0 offset 2",
        LambdaSearch.Passes(new() { MaxTest = 1 }, static cluster =>
        {
            cluster.Run("reader", static host =>
            {
                using var consumer = host.Consumer<Ignore, int>(BuggyServices.Reading());
                consumer.Subscribe("in");
                while (consumer.Consume() is { } record)
                {
                    consumer.Commit([record.TopicPartitionOffset]);
                }
            });
            cluster.Produce("in", [1, 2, 3]);
            cluster.RunUntilQuiet();
        }));

    [Fact]
    public void A_commit_on_a_slow_timer_is_no_risk() => Assert.DoesNotContain(
        "Risk",
        LambdaSearch.Passes(new() { MaxTest = 1, Faults = ClusterFaults.None }, static cluster =>
        {
            cluster.Run("reader", static host =>
            {
                using var consumer = host.Consumer<Ignore, int>(BuggyServices.Reading());
                consumer.Subscribe("in");
                while (consumer.Consume() is { } record)
                {
                    if (consumer.Consume(TimeSpan.FromSeconds(50)) is null)
                    {
                        consumer.Commit(record);
                    }
                }
            });
            cluster.Produce("in", [1]);
            cluster.RunUntilQuiet();
        }));

    [LongFact]
    public void The_search_fails_the_last_commit_of_several_partitions() => Assert.Contains(
        "The group g had read but not committed in-0 offset 49",
        LambdaSearch.Passes(new() { MaxTest = 30 }, static cluster =>
        {
            cluster.Run("reader", static host =>
            {
                using var consumer = host.Consumer<Ignore, int>(BuggyServices.Reading());
                consumer.Subscribe("in");
                while (consumer.Consume() is { } record)
                {
                    TopicPartitionOffset[] both = [new("in", 0, record.Offset + 1), new("idle", 0, 0)];
                    _ = Record.Exception(() => consumer.Commit(both));
                }
            }).RestartsAfter<KafkaException>();
            cluster.CreateTopic("idle");
            cluster.Produce("in", Enumerable.Range(1, 50));
            cluster.RunUntilQuiet();
        }));

    [Theory]
    [InlineData("error", "500")]
    [InlineData("unavailable", "503")]
    [InlineData("throttled", "429")]
    [InlineData("refused", "refused")]
    [InlineData("timed-out", "Timeout")]
    public void A_failed_request_does_not_reach_its_server(string how, string words) =>
        LambdaSearch.Passes(LambdaSearch.With($"fail,101,before,http,GET%20api%2F,1,0,0,{how}"), cluster =>
        {
            var (message, requests) = ("", 0);
            cluster.Serve("http://api", _ =>
            {
                requests++;
                return new HttpResponseMessage(HttpStatusCode.OK);
            });
            cluster.Run("caller", async _ =>
            {
                using var http = cluster.CreateClient();
                message = (await Record.ExceptionAsync(() => http.GetStringAsync("http://api/")))?.Message;
                await http.GetStringAsync("http://api/");
            });
            cluster.RunUntilQuiet();

            Assert.Contains(words, message);
            Assert.Equal(1, requests);
        });

    [Fact]
    public void The_test_waits_for_a_retry_after_several_requests_without_an_answer() =>
        LambdaSearch.Passes(LambdaSearch.With("fail,101,before,http,GET%20api%2F,1,0,3,timed-out"), cluster =>
        {
            var requests = 0;
            cluster.Serve("http://api", _ =>
            {
                requests++;
                return new HttpResponseMessage(HttpStatusCode.OK);
            });
            cluster.Run("caller", async host =>
            {
                using var http = cluster.CreateClient();
                while (await Record.ExceptionAsync(() => http.GetStringAsync("http://api/")) is not null)
                {
                    host.Sleep(TimeSpan.FromSeconds(30));
                }
            });
            cluster.RunUntilQuiet();

            Assert.Equal(1, requests);
        });

    [Fact]
    public void A_service_may_end_after_a_delayed_request() =>
        LambdaSearch.Passes(LambdaSearch.With("delay,101,before,http,GET%20api%2F,1,120000"), cluster =>
        {
            cluster.Serve("http://api", static _ => new HttpResponseMessage(HttpStatusCode.OK));
            var caller = cluster.Run("caller", async _ =>
            {
                using var http = cluster.CreateClient();
                await http.GetStringAsync("http://api/");
            });
            cluster.RunUntilQuiet();

            Assert.Equal(2, caller.StartCount);
        });

    [Fact]
    public void An_exception_after_another_fault_comes_with_advice() => Assert.Contains(
        "add .RestartsAfter<HttpRequestException>() to it",
        LambdaSearch.Fails(LambdaSearch.With("lose-response,101,before,http,GET%20api%2F,1,0"), cluster =>
        {
            cluster.Serve("http://api", static _ => new HttpResponseMessage(HttpStatusCode.OK));
            cluster.Run("caller", _ => cluster.CreateClient().GetStringAsync("http://api/"));
            cluster.RunUntilQuiet();
        }));

    private static SimulatedService Save(SimulatedCluster cluster, Action<int> save)
    {
        var saver = cluster.Run("saver", host =>
        {
            using var consumer = host.Consumer<Ignore, int>(BuggyServices.Reading());
            consumer.Subscribe("in");
            while (consumer.Consume() is { Message.Value: var value } record)
            {
                FakeCall.Run("db.save", $"saved {value}", () => save(value));
                consumer.Commit(record);
            }
        }).RestartsAfter<KafkaException>();
        cluster.Produce("in", [1, 2, 3]);
        cluster.RunUntilQuiet();
        return saver;
    }
}
