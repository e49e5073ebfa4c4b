using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Threading.Tasks;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Interop;

/// <summary>
/// MIT's KDC on loopback, with a realm in a temporary folder. A program that runs <see cref="Within"/> the
/// realm reads no Kerberos file of the machine, and asks no DNS server.
/// </summary>
internal sealed class PrivateKdc : IAsyncDisposable
{
    public const string Realm = "SHOP.TEST";

    private readonly TemporaryFolder _folder = new();
    private ChildProcess? _process;

    /// <summary>The address of the KDC and of the nodes.</summary>
    public string Host { get; } = new LoopbackNetwork().AddressOf(1);

    public string Service => $"kafka/{Host}";

    public string Log => File.ReadAllText(PathOf("kdc.log"));

    public string PathOf(string name) => _folder.PathOf(name.Replace('/', '_'));

    /// <summary>Creates the realm with the nodes' principal and these users, and starts the KDC.</summary>
    public async Task Create(params string[] users)
    {
        await File.WriteAllTextAsync(PathOf("hosts"), $"127.0.0.1 localhost {Dns.GetHostName()}\n");
        await File.WriteAllTextAsync(PathOf("krb5.conf"), $$"""
            [libdefaults]
            default_realm = {{Realm}}
            dns_lookup_kdc = false
            dns_lookup_realm = false
            dns_uri_lookup = false
            dns_canonicalize_hostname = false
            rdns = false
            [realms]
            {{Realm}} = {
                kdc = {{Host}}:18888
                kdc_listen = {{Host}}:18888
                kdc_tcp_listen = {{Host}}:18888
                database_name = {{PathOf("principals")}}
                key_stash_file = {{PathOf("stash")}}
                max_renewable_life = 1d
            }
            [logging]
            default = FILE:{{PathOf("kdc.log")}}

            """);
        (await Run(CommandLine.Of("/usr/sbin/kdb5_util", "create", "-s", "-P", "master"))).Succeeded();
        foreach (var principal in users.Append(Service))
        {
            await Change("addprinc", "-randkey", "+requires_preauth", principal);
            await NewKey(principal);
        }
        await Start();
    }

    public async Task Start()
    {
        await File.WriteAllTextAsync(PathOf("kdc.log"), "");
        _process = ChildProcess.Start(Within(CommandLine.Of("/usr/sbin/krb5kdc", "-n")));
        await Deadline.Until(() => Task.FromResult(Log), static it => it.Contains("commencing operation"));
    }

    /// <summary>Leaves requests without an answer, as a lost machine does.</summary>
    public void Freeze() => _process!.Signal(UnixSignal.Stop);

    public async Task Kill()
    {
        await (_process?.DisposeAsync() ?? default);
        _process = null;
    }

    public async Task Change(params string[] words) =>
        (await Run(CommandLine.Of("/usr/sbin/kadmin.local", ["-p", "root", .. words]))).Succeeded();

    /// <summary>Changes the principal's key, and adds the key to its keytab.</summary>
    public Task NewKey(string principal) => Change("ktadd", "-k", PathOf(principal), principal);

    public string Jaas(string principal) => "com.sun.security.auth.module.Krb5LoginModule required "
        + $"useKeyTab=true storeKey=true keyTab=\"{PathOf(principal)}\" principal=\"{principal}@{Realm}\";";

    /// <summary>Writes the settings of a client, and returns their file.</summary>
    public string Settings(string principal, params string[] overrides)
    {
        var file = PathOf($"{principal}.properties");
        File.WriteAllLines(file,
        [
            "security.protocol=SASL_PLAINTEXT", "sasl.kerberos.service.name=kafka",
            $"sasl.jaas.config={Jaas(principal)}", .. overrides,
        ]);
        return file;
    }

    /// <summary>Runs kcat after a kinit of the principal.</summary>
    public async Task<ClientRun> Kcat(string principal, string bootstrap, params string[] arguments)
    {
        (await Run(CommandLine.Of("kinit", "-kt", PathOf(principal), principal))).Succeeded();
        return await Run(Clients.KcatCommand(bootstrap,
        [
            "-Xsecurity.protocol=SASL_PLAINTEXT", "-Xsasl.kerberos.min.time.before.relogin=0",
            $"-Xsasl.kerberos.principal={principal}", .. arguments,
        ]));
    }

    public Task<ClientRun> Run(CommandLine command, byte[]? input = null) =>
        ClientProgram.Run(Within(command), input);

    public CommandLine Within(CommandLine command) => command with
    {
        Environment = command.Environment.Concat(new Dictionary<string, string>
        {
            ["KRB5_CONFIG"] = PathOf("krb5.conf"),
            ["KRB5_KDC_PROFILE"] = PathOf("krb5.conf"),
            ["KRB5CCNAME"] = PathOf("tickets"),
            ["KRB5RCACHEDIR"] = _folder.Path,
            ["JDK_JAVA_OPTIONS"] =
                $"-Djava.security.krb5.conf={PathOf("krb5.conf")} -Djdk.net.hosts.file={PathOf("hosts")}",
        }).DistinctBy(static it => it.Key).ToDictionary(),
    };

    public async ValueTask DisposeAsync()
    {
        await Kill();
        _folder.Dispose();
    }
}
