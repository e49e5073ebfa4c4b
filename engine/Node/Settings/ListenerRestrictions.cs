using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;

namespace Testbed.Node.Settings;

/// <summary>Finds the settings that are meant to restrict one listener, but that it would not read.</summary>
internal static class ListenerRestrictions
{
    /// <summary>Returns null for a listener that the node lacks, because nodes may share a file.</summary>
    public static string? Problem(
        SecuritySettings security, IEnumerable<Listener> controllers, (string Name, string? Value) given)
    {
        if (Restriction(given) is not { } setting || Find(security, given.Name) is not { } listener)
        {
            return null;
        }
        var isOfMechanism = setting == "connections.max.reauth.ms" || Has(setting, "sasl.oauthbearer.");
        var rightName = isOfMechanism ? given.Name.ToLowerInvariant() : listener.Own(setting);
        var isPerListener = Setting.NodeTable.Find(setting) is { IsPerListener: true };
        var fix = !isPerListener ? $"set {setting} for the whole node"
            : given.Name != rightName ? $"write it in lower case as {rightName}"
            : setting == ListenerSecurity.ClientAuth && !listener.Protocol.UsesTls()
                ? $"give listener {listener.Name} the protocol SSL or SASL_SSL"
            : Has(setting, "max.connection") && controllers.Any(it => it.Name == listener.Name)
                ? "a controller listener has no connection limits, so take the setting out"
            : null;
        return fix is null ? null : $"{given.Name} would not be applied; {fix}";
    }

    /// <summary>Checks a dynamic setting of this broker, which must have the listener.</summary>
    public static string? ChangeProblem(NodeSettings node, (string Name, string? Value) change) =>
        Restriction(change) is not null && Find(node.Security, change.Name) is null
            ? $"{change.Name} would not be applied; the listeners of this broker are "
                + string.Join(", ", node.Security.Listeners.Select(static it => it.Name.ToLowerInvariant()))
        : change.Name == ListenerSecurity.ClientAuth && IsRequired(change.Value)
            && !node.Security.Listeners.Any(
                it => it.Protocol == SecurityProtocol.Ssl && it.OwnText(change.Name) is null)
            ? $"{change.Name} would apply to no listener; set {ListenerSecurity.Prefix}NAME.{change.Name}"
        : Problem(node.Security, node.ControllerListeners, change);

    /// <summary>
    /// Finds restrictions that miss their listener by a separator, as when the underscore in the name of a
    /// KAFKA_ variable has become a dot.
    /// </summary>
    public static IEnumerable<string> Misspelled(
        SecuritySettings security, SortedDictionary<string, string> given) =>
        from one in given
        where Restriction((one.Key, one.Value)) is null || Find(security, one.Key) is null
        from prefix in security.Listeners.Select(static it => it.Own(""))
        where !Has(one.Key, prefix) && Has(Dotted(one.Key), Dotted(prefix))
        let right = prefix + one.Key[prefix.Length..]
        where !given.ContainsKey(right)
            && (Restriction((right, one.Value)) ?? ProtectiveSettings.Problem(right, one.Value)) is not null
        select $"{one.Key} would not be applied; write {right}, or as a variable KAFKA_"
            + right.Replace("_", "__").Replace("-", "___").Replace('.', '_').ToUpperInvariant();

    public static bool IsRequired(string? clientAuth) => clientAuth?.Trim().ToLowerInvariant() is "required";

    /// <summary>Whether the setting, without a prefix, limits who may connect or how.</summary>
    public static bool Restricts(string setting) =>
        setting is ListenerSecurity.ClientAuth or "ssl.enabled.protocols" or "ssl.cipher.suites"
            or "ssl.truststore.location" or "ssl.truststore.certificates" or "ssl.principal.mapping.rules"
            or "sasl.enabled.mechanisms" or "sasl.server.max.receive.size" or ListenerSecurity.KeySet
            or "connections.max.reauth.ms" or "connection.failed.authentication.delay.ms"
            or "authorizer.class.name" or "ssl.crl.location"
        || Has(setting, "sasl.oauthbearer.expected.") || Has(setting, "max.connection");

    private static string? Restriction((string Name, string? Value) given) =>
        ListenerPrefix.Remove(given.Name) is var setting && setting != given.Name && Restricts(setting)
        && (setting == ListenerSecurity.ClientAuth ? IsRequired(given.Value) : given.Value is [_, ..])
            ? setting
            : null;

    private static ListenerSecurity? Find(SecuritySettings security, string name) =>
        security.Listeners.FirstOrDefault(it => Has(name, it.Own("")));

    private static string Dotted(string name) => name.Replace('_', '.').Replace('-', '.');

    private static bool Has(string name, string prefix) =>
        name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase);
}
