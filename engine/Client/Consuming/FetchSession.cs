using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// The client side of a fetch session (KIP-227). Tracks the partitions that the broker has cached, so that a
/// request lists only changes. If the broker creates no session, every request is a full fetch.
/// </summary>
public sealed class FetchSession
{
    private const int NewEpoch = 0;

    private Dictionary<TopicPartition, FetchWish> _told = [];
    private IReadOnlyList<FetchWish> _inOrder = [];    // the same entries, in request order
    private int _id;
    private int _epoch = NewEpoch;

    /// <summary>True if the broker omits unchanged partitions from its response.</summary>
    public bool IsIncremental => _epoch != NewEpoch;

    /// <summary>
    /// Fills the request so that the session covers exactly these partitions. Passing the same list instance
    /// again means that nothing has changed, so callers must create a new list for any change.
    /// </summary>
    public void Fill(FetchRequest request, IReadOnlyList<FetchWish> wishes)
    {
        var isSame = ReferenceEquals(wishes, _inOrder);
        if (!isSame && IsAboutNewTopic(wishes))
        {
            Restart();
        }
        request.SessionId = _id;
        request.SessionEpoch = _epoch;
        if (isSame)
        {
            return;
        }
        var told = new Dictionary<TopicPartition, FetchWish>(wishes.Count);
        foreach (var wish in wishes)
        {
            told.Add(wish.Id, wish);
            if (!_told.TryGetValue(wish.Id, out var last) || last != wish)
            {
                Name(request, wish);
            }
        }
        foreach (var last in _inOrder)
        {
            if (!told.ContainsKey(last.Id))
            {
                Forget(request, last);
            }
        }
        _told = told;
        _inOrder = wishes;
    }

    /// <summary>Advances or resets the session. Pass null if the last request got no response.</summary>
    public void OnAnswered(FetchResponse? response)
    {
        var isKept = response is { ErrorCode: ErrorCode.None, SessionId: not 0 };
        if (isKept)
        {
            _id = response!.SessionId;
            _epoch = _epoch == int.MaxValue ? NewEpoch + 1 : _epoch + 1;
            return;
        }
        if (response is { ErrorCode: ErrorCode.None or ErrorCode.FetchSessionIdNotFound })
        {
            _id = 0;
        }
        Restart();    // if the id was kept, the broker replaces the old session with the new one
    }

    /// <summary>True for session errors, after which the fetch is retried in a new session.</summary>
    public static bool IsAtFault(ErrorCode error) => error is ErrorCode.FetchSessionIdNotFound
        or ErrorCode.InvalidFetchSessionEpoch
        or ErrorCode.FetchSessionTopicIdError;

    /// <summary>
    /// True if a topic id has changed. The session must then restart, because a broker that identifies topics
    /// by name would mistake the recreated topic for the old one.
    /// </summary>
    private bool IsAboutNewTopic(IReadOnlyList<FetchWish> wishes)
    {
        foreach (var wish in wishes)
        {
            if (_told.TryGetValue(wish.Id, out var last) && last.TopicId != wish.TopicId)
            {
                return true;
            }
        }
        return false;
    }

    private void Restart()
    {
        _epoch = NewEpoch;
        _told = [];
        _inOrder = [];
    }

    private static void Name(FetchRequest request, in FetchWish wish)
    {
        var name = wish.Id.Topic;
        var topic = request.Topics.Find(other => other.Topic == name);
        if (topic is null)
        {
            topic = new FetchRequestTopic { Topic = name, TopicId = wish.TopicId };
            request.Topics.Add(topic);
        }
        topic.Partitions.Add(new FetchRequestPartition
        {
            Partition = wish.Id.Partition,
            CurrentLeaderEpoch = wish.LeaderEpoch.Value,
            LastFetchedEpoch = wish.LastFetchedEpoch.Value,
            LogStartOffset = wish.LogStart.Value,
            FetchOffset = wish.From.Value,
            PartitionMaxBytes = wish.BytesMax,
            CompactedEnd = wish.CompactedEnd.Value,
        });
    }

    private static void Forget(FetchRequest request, in FetchWish left)
    {
        var name = left.Id.Topic;
        var topic = request.ForgottenTopicsData.Find(other => other.Topic == name);
        if (topic is null)
        {
            topic = new FetchRequestForgottenTopic { Topic = name, TopicId = left.TopicId };
            request.ForgottenTopicsData.Add(topic);
        }
        topic.Partitions.Add(left.Id.Partition);
    }
}
