using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations;
using Testbed.Operations.Access;
using Testbed.Operations.Sessions;
using Testbed.Wire;

namespace Testbed.Server.Web;

/// <summary>
/// Lists and changes ACLs, SCRAM users and quotas for the console. Changes come in the body, because URLs are
/// logged, and because a parameter cannot tell an empty name from a missing one.
/// </summary>
internal sealed class AccessPages(WebCall call, ClientSession session)
{
    private const long ChangeMs = ClientSession.ChangeTimeoutMs;

    private static readonly string[][] EntityTypes = [["user"], ["user", "client-id"], ["client-id"], ["ip"]];

    public async Task Acls()
    {
        try
        {
            var acls = await session.Query(
                static it => it.Acls.Describe(new(), WebCall.TimeoutMs), call.Cancel);
            var resources = Enum.GetValues<AclResource>().Where(static it => it > AclResource.Any);
            await call.Respond(new
            {
                hasAuthorizer = true,
                operations = resources.ToDictionary(
                    static it => $"{it}", static it => AclChoices.OperationsOn(it).Select(Enum.GetName)),
                acls = acls.Select(static it => new
                {
                    it.Principal,
                    permission = $"{it.Permission}",
                    operation = $"{it.Operation}",
                    resource = $"{it.Resource}",
                    it.Name,
                    pattern = $"{it.Pattern}",
                    it.Host,
                }),
            });
        }
        catch (CommandException error) when (error.Error == ErrorCode.SecurityDisabled)
        {
            await call.Respond(new { hasAuthorizer = false });
        }
    }

    public async Task AddAcls()
    {
        var acls = (await call.Form<Acl?[]>()).Select(Exact).ToList();
        var problems =
            acls.Select(static it => AclChoices.Problem(it, "operation") ?? OfType(it)).OfType<string>();
        if ((acls is [] ? "choose at least one operation" : problems.FirstOrDefault()) is { } problem)
        {
            throw WebCall.Refusal(400, problem);
        }
        await session.Query(it => it.Acls.Create(acls, ChangeMs), call.Cancel);
        await call.Respond(new { added = acls.Count });
    }

    public async Task DeleteAcl()
    {
        var filter = AclFilter.Exactly(Exact(await call.Form<Acl>()));
        var deleted = await session.Query(it => it.Acls.Delete([filter], ChangeMs), call.Cancel);
        await call.Respond(new { deleted = deleted.Count });
    }

    public async Task Users() => await call.Respond(
        (await session.Query(static it => it.Users.Describe(null, WebCall.TimeoutMs), call.Cancel))
            .Select(static it => new { it.User, mechanism = it.Mechanism.Name, it.Iterations }));

    /// <summary>
    /// Sets a password for the offered mechanisms, and for those that the user has, so that no earlier
    /// password goes on working. A null password deletes the user.
    /// </summary>
    public async Task ChangeUser(IEnumerable<ScramMechanism> offered)
    {
        var (user, password, iterations) = await call.Form<UserForm>();
        if (password is "" || iterations is < ScramMechanism.IterationsMin or > ScramMechanism.IterationsMax)
        {
            throw WebCall.Refusal(400, "give a password, and "
                + $"{ScramMechanism.IterationsMin} to {ScramMechanism.IterationsMax} iterations");
        }
        var all = await session.Query(static it => it.Users.Describe(null, WebCall.TimeoutMs), call.Cancel);
        var stored = all.Where(it => it.User == user).Select(static it => it.Mechanism).ToList();
        if (stored is [] && password is not null && user != user.Trim())
        {
            throw WebCall.Refusal(400, "the name begins or ends with a blank; remove it");
        }
        var mechanisms = password is null ? stored : [.. stored.Union(offered)];
        if (mechanisms is [] && password is not null)
        {
            throw new CommandException("no listener of this node offers SCRAM, so the user could not log in. "
                + "Add it to sasl.enabled.mechanisms, or prepare the user with testbed configs");
        }
        foreach (var mechanism in mechanisms)
        {
            await session.Query(
                it => password is null
                    ? it.Users.Delete(user, mechanism, ChangeMs)
                    : it.Users.Set(new(user, mechanism, iterations), password, ChangeMs),
                CancellationToken.None);    // a closed page must not leave two passwords
        }
        await call.Respond(new { changed = user, mechanisms = mechanisms.Select(static it => it.Name) });
    }

    public async Task Quotas()
    {
        var found = await Task.WhenAll(EntityTypes.Select(types => session.Query(
            it => it.DescribeQuotas(
                [.. types.Select(static type => new QuotaPart(type, null) { IsAny = true })],
                WebCall.TimeoutMs),
            call.Cancel)));
        await call.Respond(
            from it in found.SelectMany(static it => it)
            let entity = it.Entity.ToDictionary(static part => part.Type, static part => part.Name)
            from quota in it.Quotas
            select new QuotaForm(entity, quota.Key, double.IsFinite(quota.Value) ? quota.Value : null));
    }

    /// <summary>A null value deletes the quota.</summary>
    public async Task ChangeQuota()
    {
        var (entity, name, value) = await call.Form<QuotaForm>();
        var parts = entity.Select(static it => new QuotaPart(it.Key, it.Value)).ToList();
        await session.Query(it => it.AlterQuotas(parts, [new(name, value)], ChangeMs), call.Cancel);
        await call.Respond(new { changed = name });
    }

    /// <summary>Only the plugins of Kafka know other types of principals.</summary>
    private static string? OfType(Acl acl) => acl.Principal.StartsWith("User:", StringComparison.Ordinal)
        ? null
        : $"no user matches '{acl.Principal}': write User:NAME.";

    /// <summary>As a filter, an ACL with Any or Match would delete many ACLs.</summary>
    private static Acl Exact(Acl? acl) => acl is
    {
        Resource: > AclResource.Any, Pattern: > AclPattern.Match,
        Operation: > AclOperation.Any, Permission: > AclPermission.Any,
    }
        ? acl
        : throw WebCall.Refusal(400, "an ACL names one resource type, pattern, operation and permission");

    private sealed record UserForm(string User, string? Password, int Iterations);

    /// <summary>The entity has a name for each of its types. A null name means the default.</summary>
    private sealed record QuotaForm(Dictionary<string, string?> Entity, string Name, double? Value);
}
