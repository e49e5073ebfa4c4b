using System.IO;
using Testbed.Client;

namespace Testbed.Net;

/// <summary>The principal and the keytab of a JAAS entry.</summary>
internal sealed record KerberosKeytab(string Principal, string File)
{
    /// <exception cref="SecuritySettingException">An option is missing, or the file is unusable.</exception>
    public static KerberosKeytab Of(JaasEntry jaas)
    {
        var options = new SecuritySource(jaas.Option);
        if (!jaas.IsOn("useKeyTab") || (options["principal"], options["keyTab"]) is not ({ } name, { } file))
        {
            throw new SecuritySettingException(
                $"sasl.jaas.config needs a keytab and a principal, as in {JaasEntry.KerberosExample}");
        }
        var path = PathOf(file);
        return new SecuritySource(_ => path).File("keyTab") is [5, 1 or 2, ..]
            ? new KerberosKeytab(name, Path.GetFullPath(path))
            : throw new SecuritySettingException($"keyTab={file} is not a keytab; check it with `klist -k`");
    }

    /// <summary>Whether the entry names a principal, and a keytab that exists.</summary>
    public static bool IsIn(JaasEntry jaas) => jaas.IsOn("useKeyTab") && jaas.Option("principal") is not null
        && jaas.Option("keyTab") is { } file && Path.Exists(PathOf(file));

    private static string PathOf(string file) =>
        file.Split(':', 2) is ["file" or "FILE", var rest] ? rest : file;
}
