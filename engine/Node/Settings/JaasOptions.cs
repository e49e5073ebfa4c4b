using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;

namespace Testbed.Node.Settings;

/// <summary>Knows the options of a JAAS entry that a node applies.</summary>
internal static class JaasOptions
{
    /// <summary>Returns the names of the options that have no effect for this mechanism.</summary>
    public static IEnumerable<string> Unused(ListenerSecurity listener, string mechanism) =>
        from option in listener.JaasOf(mechanism)?.Options ?? []
        where mechanism == SaslCredentials.KerberosName ? !IsOfKerberos(option) : !IsOfPasswords(option.Key)
            && !(mechanism == SaslCredentials.BearerName && IsOfTokens(listener, option.Key))
        select option.Key;

    /// <summary>A node always keeps its keys, reads krb5.conf again and renews its tickets.</summary>
    private static bool IsOfKerberos(KeyValuePair<string, string> option) => option.Value == "false"
        || option.Key is "useKeyTab" or "keyTab" or "principal" or "serviceName" or "useTicketCache"
            or "ticketCache" or "storeKey" or "doNotPrompt" or "refreshKrb5Config" or "renewTGT"
            or "isInitiator";

    private static bool IsOfPasswords(string name) =>
        name is "username" or "password" or "tokenauth" || name.StartsWith("user_", StringComparison.Ordinal);

    private static bool IsOfTokens(ListenerSecurity listener, string name) => name.Split('_', 2) switch
    {
        ["clientId" or "clientSecret" or "scope" or "unsecuredLoginLifetimeSeconds"] => true,
        ["unsecuredLoginPrincipalClaimName" or "unsecuredLoginScopeClaimName"] => true,
        ["unsecuredLoginStringClaim" or "unsecuredLoginNumberClaim" or "unsecuredLoginListClaim", _] => true,
        ["extension" or "unsecuredLoginExtension", _] => true,
        ["unsecuredValidatorPrincipalClaimName" or "unsecuredValidatorScopeClaimName"
            or "unsecuredValidatorRequiredScope" or "unsecuredValidatorAllowableClockSkewMs"] =>
            listener.AcceptsUnsignedTokens,
        _ => name.StartsWith("ssl.", StringComparison.Ordinal)
            && BrokerSettingTable.Table.TryGet(name, out _),
    };
}
