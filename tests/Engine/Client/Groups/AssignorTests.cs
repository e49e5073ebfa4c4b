using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Tests.Engine.Wire;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Engine.Client.Groups;

/// <summary>
/// Tests the assignors. Members are written as `id:topics`, assignments as `id=partitions`.
/// </summary>
public sealed class AssignorTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("a:t b:t", "t3", "a=t-0,t-1 b=t-2")]
    [InlineData("a:t,u b:t,u", "t3 u3", "a=t-0,t-1,u-0,u-1 b=t-2,u-2")]
    [InlineData("a:t,u b:u", "t2 u2", "a=t-0,t-1,u-0 b=u-1")]
    [InlineData("a:t b:t c:t", "t2", "a=t-0 b=t-1 c=")]
    [InlineData("a:t,missing", "t1", "a=t-0")]
    [InlineData("b/1:t a/2:t c:t", "t3", "a=t-1 b=t-0 c=t-2")]    // instances first, by their names
    public void Ranges(string members, string topics, string expected) =>
        Assert.Equal(expected, Assign(new ClientRangeAssignor(), Members(members), Topics(topics)));

    [Theory]
    [InlineData("a:t,u b:t,u", "t3 u3", "a=t-0,t-2,u-1 b=t-1,u-0,u-2")]
    [InlineData("a:t b:t,u c:t,u,v", "t1 u2 v3", "a=t-0 b=u-0 c=u-1,v-0,v-1,v-2")]
    public void Round_robin(string members, string topics, string expected) =>
        Assert.Equal(expected, Assign(new RoundRobinAssignor(), Members(members), Topics(topics)));

    [Fact]
    public void Sticky_shares_come_to_be_even_stay_so_and_move_no_more_than_they_must()
    {
        var chance = new Prng(unchecked((ulong)TestSeed.Next(output)));
        var assignor = new CooperativeStickyAssignor();
        for (var run = 0; run < 300; run++)
        {
            var sizes = Topics($"t{chance.Between(1, 12)} u{chance.Between(1, 12)}");
            var members = Members(string.Join(' ', Enumerable.Range(0, chance.Below(6) + 1).Select(i =>
                $"m{i}:{(chance.Chance(1, 4) ? "t" : "t,u")}")));
            members = Rebalanced(assignor, members, sizes, roundsMax: 2);

            var gone = chance.Below(members.Count);
            var stayed = members.Where((_, index) => index != gone || members.Count == 1).ToList();
            var after = Rebalanced(assignor, stayed, sizes, roundsMax: 2);
            var isAlike = members.All(member => member.Topics.Count == 2);
            Assert.All(after, member => Assert.True(
                !isAlike || Before(member).Owned.All(member.Owned.Contains),
                "a member that stays keeps all when another goes"));

            MemberSubscription Before(MemberSubscription member) =>
                stayed.Find(one => one.MemberId == member.MemberId)!;
        }
    }

    [Fact]
    public void A_partition_that_two_claim_is_believed_to_be_that_of_the_later_generation()
    {
        var partition = new TopicPartition("t", 0);
        var members = Members("a:t b:t").ConvertAll(member => member with
        {
            Owned = [partition],
            Generation = member.MemberId == "a" ? 3 : 4,
        });
        // The partition stays unassigned until member a has revoked it.
        Assert.Equal("a= b=", Assign(new CooperativeStickyAssignor(), members, Topics("t1")));
        members[0] = members[0] with { Owned = [] };
        Assert.Equal("a= b=t-0", Assign(new CooperativeStickyAssignor(), members, Topics("t1")));
    }

    /// <summary>Members join with what they own until nothing is held back any more.</summary>
    private static List<MemberSubscription> Rebalanced(
        IAssignor assignor, List<MemberSubscription> members, SortedDictionary<string, int> sizes,
        int roundsMax)
    {
        for (var round = 0; round < roundsMax; round++)
        {
            var shares = assignor.Assign(members, sizes);
            foreach (var (partition, count) in shares.SelectMany(share => share.Value).CountBy(one => one))
            {
                Assert.True(count == 1, $"{partition} has {count} readers");
                Assert.DoesNotContain(members, member =>
                    member.Owned.Contains(partition) && !shares[member.MemberId].Contains(partition));
            }
            members = members.ConvertAll(member => member with
            {
                Owned = shares[member.MemberId],
                Generation = round,
            });
        }
        var total = members.SelectMany(static member => member.Topics).Distinct().Sum(topic => sizes[topic]);
        Assert.Equal(total, members.Sum(static member => member.Owned.Count));
        foreach (var (rich, poor) in members.SelectMany(_ => members, static (rich, poor) => (rich, poor)))
        {
            var isUneven = poor.Owned.Count + 1 < rich.Owned.Count
                && rich.Owned.Any(partition => poor.Topics.Contains(partition.Topic));
            Assert.False(isUneven, $"{poor.MemberId} could have one of {rich.MemberId}");
        }
        return members;
    }

    private static string Assign(
        IAssignor assignor, List<MemberSubscription> members, SortedDictionary<string, int> sizes) =>
        string.Join(' ', assignor.Assign(members, sizes).Select(share =>
            $"{share.Key}={string.Join(',', share.Value)}"));

    private static List<MemberSubscription> Members(string words) => [.. words.Split(' ').Select(word =>
    {
        var name = word.Split(':')[0].Split('/');
        return new MemberSubscription(name[0], name.ElementAtOrDefault(1), word.Split(':')[1].Split(','));
    })];

    private static SortedDictionary<string, int> Topics(string words)
    {
        var sizes = new SortedDictionary<string, int>(StringComparer.Ordinal);
        foreach (var word in words.Split(' '))
        {
            sizes.Add(word[..1], int.Parse(word[1..]));
        }
        return sizes;
    }
}
