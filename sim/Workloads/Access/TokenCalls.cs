using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim.Plans;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Makes random requests about delegation tokens, which name the tokens of any user. The oracles of a strict
/// plan judge the responses.
/// </summary>
internal sealed class TokenCalls(MetadataImage image, Prng random)
{
    public CreateDelegationTokenRequest Create(short version)
    {
        var request = new CreateDelegationTokenRequest
        {
            Renewers = Principals().ConvertAll<CreateDelegationTokenRequestCreatableRenewers>(
                static it => new() { PrincipalType = it.Type, PrincipalName = it.Name }),
            MaxLifetimeMs = Period(),
        };
        if (version >= 3)
        {
            (request.OwnerPrincipalType, request.OwnerPrincipalName) = Principals().FirstOrDefault();
        }
        return request;
    }

    public RenewDelegationTokenRequest Renew() => new() { Hmac = AnyHmac(), RenewPeriodMs = Period() };

    public ExpireDelegationTokenRequest Expire() => new() { Hmac = AnyHmac(), ExpiryTimePeriodMs = Period() };

    public DescribeDelegationTokenRequest Describe() => new()
    {
        Owners = random.Chance(1, 2) ? null : Principals().ConvertAll<DescribeDelegationTokenRequestOwner>(
            static it => new() { PrincipalType = it.Type, PrincipalName = it.Name }),
    };

    private long Period() => random.Below(6) switch
    {
        0 => -1,
        1 => 0,
        2 => long.MaxValue,
        _ => random.Between(1, 3_000),
    };

    private List<(string Type, string Name)> Principals() =>
        random.Shuffled(new[] { "alice", "bob", SimUsers.Admin }).Take(random.Below(3))
            .Select(name => (random.Chance(1, 12) ? "Group" : "User", name)).ToList();

    private byte[] AnyHmac()
    {
        List<string> ids = ["unknown", .. image.Security.DelegationTokens.Keys];
        return SimUsers.HmacOf(ids[random.Below(ids.Count)]);
    }
}
