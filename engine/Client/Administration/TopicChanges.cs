using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// Sends topic changes to the controller. Changes that exceed this client's quota (controller_mutation_rate,
/// KIP-599) are retried after the throttle time, as in Kafka's admin client. The retry is safe because the
/// controller has not started these changes.
/// </summary>
internal sealed class TopicChanges(ClusterClient cluster)
{
    /// <param name="names">The topics to change.</param>
    /// <param name="request">Builds a request from the remaining topics and milliseconds.</param>
    /// <param name="read">Reads the outcome of each topic.</param>
    /// <param name="terms">The request options. The timeout covers all attempts.</param>
    public async EngineTask<AdminResult<IReadOnlyList<TopicOutcome>>> Make<TResponse>(
        IReadOnlyList<string> names,
        Func<IReadOnlyList<string>, long, IRequest> request,
        Func<TResponse, List<TopicOutcome>> read,
        RequestOptions terms)
        where TResponse : class, IResponse<TResponse>
    {
        var deadline = cluster.Shard.Now.PlusMs(terms.TimeoutMs);
        var backoff = cluster.NewBackoff("client.topic-change-retry");
        var settled = new List<TopicOutcome>();
        while (true)
        {
            var leftMs = cluster.LeftMs(deadline);
            var outcome = await cluster.SendToController<TResponse>(
                request(names, leftMs), terms with { TimeoutMs = leftMs });
            if (!outcome.TryResponse(out var response))
            {
                var failure = AdminResult<IReadOnlyList<TopicOutcome>>.NoResponse(outcome);
                return settled.Count == 0 ? failure : Ok(settled, FailAll(names, failure));
            }
            var outcomes = read(response);
            var refused = outcomes.FindAll(IsThrottled);
            var pauseMs = response.ThrottleTimeMs > 0 ? response.ThrottleTimeMs : backoff.NextMs();
            if (refused.Count == 0 || cluster.IsClosed || cluster.Shard.Now.PlusMs(pauseMs) >= deadline)
            {
                return Ok(settled, outcomes);
            }
            cluster.Shard.Trace.Mark("client.topic-change-throttled");
            settled.AddRange(outcomes.FindAll(static one => !IsThrottled(one)));
            names = refused.ConvertAll(static one => one.Name);
            await cluster.Shard.Delay(pauseMs);
        }
    }

    private static bool IsThrottled(TopicOutcome outcome) =>
        outcome.Error == ErrorCode.ThrottlingQuotaExceeded;

    private static AdminResult<IReadOnlyList<TopicOutcome>> Ok(
        List<TopicOutcome> settled, List<TopicOutcome> last) =>
        AdminResult<IReadOnlyList<TopicOutcome>>.Ok([.. settled, .. last]);

    private static List<TopicOutcome> FailAll(
        IReadOnlyList<string> names, in AdminResult<IReadOnlyList<TopicOutcome>> failure)
    {
        var failed = new List<TopicOutcome>(names.Count);
        foreach (var name in names)
        {
            failed.Add(new TopicOutcome(name, failure.Error, failure.Message));
        }
        return failed;
    }
}

/// <summary>The result of a change to one topic.</summary>
public sealed record TopicOutcome(string Name, ErrorCode Error, string? Message);
