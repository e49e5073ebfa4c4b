using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Access;

/// <summary>
/// `testbed acls`: adds, removes and lists ACLs, with the flags and the output of kafka-acls.sh.
/// </summary>
internal sealed class AclsCommand(AclFlags flags, Output output, ParseResult parsed)
{
    private const long TimeoutMs = ClientSession.ChangeTimeoutMs;

    public static Command Build(Output output)
    {
        var flags = new AclFlags();
        var command = new Command("acls", "Adds, removes and lists the ACLs that say who may do what.");
        flags.AddTo(command);
        command.SetAction((parsed, cancel) => new AclsCommand(flags, output, parsed).Run(cancel));
        return command;
    }

    private async Task<int> Run(CancellationToken cancel)
    {
        await using var session = await flags.Client.Open(parsed, cancel);
        var (resources, acls) = (flags.Resources(parsed.CommandResult), flags.Acls(parsed.CommandResult));
        if (parsed.GetValue(flags.Add))
        {
            Print("Adding", await session.Change(admin => admin.Acls.Create(acls, TimeoutMs), cancel));
        }
        else if (parsed.GetValue(flags.Remove))
        {
            await Remove(session, flags.NamesPrincipals(parsed.CommandResult)
                ? acls.ConvertAll(AclFilter.Exactly)
                : resources, cancel);
        }
        else
        {
            var principals = parsed.GetValue(flags.Principals) ?? [];
            var found = await Find(session, resources.Count > 0 ? resources : [new AclFilter()], cancel);
            List(found, [.. principals.Select(static it => it.Trim()).Distinct()]);
        }
        return ExitCode.Ok;
    }

    private void List(List<Acl> acls, string[] principals)
    {
        if (principals is [] || parsed.GetValue(flags.Json))
        {
            Print("Current", acls.FindAll(acl => principals is [] || principals.Contains(acl.Principal)));
            return;
        }
        foreach (var principal in principals)
        {
            output.WriteLine($"ACLs for principal `{principal}`");
            Print("Current", acls.FindAll(acl => acl.Principal == principal));
        }
    }

    private async Task Remove(ClientSession session, List<AclFilter> filters, CancellationToken cancel)
    {
        if (!parsed.GetValue(flags.Force) && await Find(session, filters, cancel) is [_, ..] found)
        {
            Lines("Matching", found).ToList().ForEach(output.Error.WriteLine);
            if (!await output.IsConfirmed("Remove these ACLs?", cancel))
            {
                throw new CommandException("no ACL was removed; answer y, or add --force");
            }
        }
        var removed = await session.Change(admin => admin.Acls.Delete(filters, TimeoutMs), cancel);
        if (removed.Count == 0)
        {
            await output.Error.WriteLineAsync("no ACL matches; testbed acls --list shows all ACLs", cancel);
        }
        Print("Removed", removed);
    }

    private static async Task<List<Acl>> Find(
        ClientSession session, List<AclFilter> filters, CancellationToken cancel)
    {
        var found = new List<Acl>();
        foreach (var filter in filters)
        {
            found.AddRange(await session.Query(
                admin => admin.Acls.Describe(filter, ClientSession.QueryTimeoutMs), cancel));
        }
        return [.. found.Distinct()];
    }

    private void Print(string verb, IReadOnlyList<Acl> acls)
    {
        if (!parsed.GetValue(flags.Json))
        {
            Lines(verb, acls).ToList().ForEach(output.WriteLine);
            return;
        }
        output.PrintJson(Ordered(acls).Select(static acl => new
        {
            ResourceType = Word(acl.Resource),
            acl.Name,
            PatternType = Word(acl.Pattern),
            acl.Principal,
            acl.Host,
            Operation = Word(acl.Operation),
            PermissionType = Word(acl.Permission),
        }));
    }

    private static IEnumerable<string> Lines(string verb, IEnumerable<Acl> acls) => Ordered(acls)
        .GroupBy(static acl =>
            $"resourceType={Word(acl.Resource)}, name={acl.Name}, patternType={Word(acl.Pattern)}")
        .SelectMany(resource => resource
            .Select(static acl =>
                $"\t(principal={acl.Principal}, host={acl.Host}, operation={Word(acl.Operation)}, "
                + $"permissionType={Word(acl.Permission)})")
            .Prepend($"{verb} ACLs for resource `ResourcePattern({resource.Key})`:")
            .Append(""));

    private static IEnumerable<Acl> Ordered(IEnumerable<Acl> acls) => acls
        .OrderBy(static acl => acl.Resource)
        .ThenBy(static acl => acl.Name, StringComparer.Ordinal)
        .ThenBy(static acl => acl.Principal, StringComparer.Ordinal)
        .ThenBy(static acl => (acl.Pattern, acl.Permission, acl.Operation));

    private static string Word(Enum value) => JsonNamingPolicy.SnakeCaseUpper.ConvertName($"{value}");
}
