using System;
using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>Tests completions, links and profiles in bash, with the program on the PATH.</summary>
public sealed class ShellTests(OwnBroker broker) : IClassFixture<OwnBroker>
{
    [Theory]
    [InlineData("testbed rea", "reassign-partitions")]
    [InlineData("testbed features d", "describe disable downgrade")]
    [InlineData("testbed topics --create --repl", "--replica-assignment --replication-factor")]
    [InlineData("testbed produce --compression-codec z", "zstd")]
    [InlineData("testbed health --profile st", "staging")]
    [InlineData("testbed health --ignore disk", "disk-almost-full disk-full disk-slow")]
    public async Task Bash_completes_commands_flags_and_values(string typed, string expected) =>
        Assert.Equal(expected, await Bash($$"""
            mkdir testbed; touch testbed/staging.properties
            source <(testbed completions bash)
            COMP_LINE='{{typed}}' COMP_POINT={{typed.Length}} _testbed testbed
            echo "${COMPREPLY[@]}"
            """));

    [LongFact]
    public async Task A_queue_keeps_the_records_that_head_has_not_shown() =>
        Assert.Matches("^1\nwarning: the reader has closed the pipe.*\n1 2 3\n0$", await Bash($$"""
            tb() { testbed "$@" --bootstrap-server {{broker.Address}}; }
            seq 3 | tb produce --topic piped 2>/dev/null
            queue='--group piped --topic piped'
            for _ in {1..50}; do
                tb share-groups --reset-offsets $queue --to-earliest --execute &>/dev/null && break
            done
            tb share-consume $queue --timeout-ms 60000 2>errors | head -1
            grep warning errors
            tb share-consume $queue --max-messages 3 --timeout-ms 60000 2>/dev/null | xargs
            tb share-groups --describe --group piped 2>/dev/null | awk 'END { print $NF }'
            """));

    [Fact]
    public async Task A_link_runs_its_command_and_replaces_no_other_file() =>
        Assert.Matches("^Created topic linked.\n.*kafka-acls.sh exists already.*\nmine$", await Bash($"""
            testbed links bin > /dev/null && testbed links bin > /dev/null
            bin/kafka-topics.sh --bootstrap-server {broker.Address} --create --topic linked
            mkdir used; echo mine > used/kafka-acls.sh
            testbed links used; cat used/*
            """));

    [Fact]
    public async Task A_script_name_prints_the_lines_that_callers_of_Kafkas_scripts_match() => Assert.Matches(
        "^Created topic o.\nError while executing topic command : Topic 'o' already exists.*\n"
            + "Querying brokers.*\nReceived .* brokers 1\n{",
        await Bash($"""
            testbed links . > /dev/null; at=--bootstrap-server={broker.Address}
            for i in 1 2; do ./kafka-topics $at --create --topic o 2> /dev/null; done
            ./kafka-log-dirs.sh $at --describe
            """));

    [LongFact]
    public async Task A_node_of_an_older_release_version_runs_as_a_daemon_until_it_is_stopped() =>
        Assert.Matches(
            "Cluster ID: shop\n.*Level: 4.1-IV1.*\n.*Level: 1 .*\nnode 7 has stopped\n.*No kafka server",
            await Bash("""
                export XDG_DATA_HOME=$PWD LOG_DIR=.; testbed links .
                printf 'node.id=7\nlog.dirs=data\nlisteners=PLAINTEXT://127.0.0.1:0' > file
                ./kafka-storage format -c file -t shop -r 4.1 -f transaction.version=1
                ./kafka-server-start.sh -daemon file --override http.listener=none
                for i in {1..900}; do at=$(grep -o 'PLAINTEXT://[0-9.:]*,' *.out) && break; sleep 0.1; done
                ./kafka-cluster cluster-id -b $at
                ./kafka-features --bootstrap-server $at describe | grep 'metadata\|transaction'
                ./kafka-server-stop.sh --node-id=7; ./kafka-server-stop.sh
                """));

    [Fact]
    public async Task Links_become_a_layer_of_an_image() => Assert.Matches(
        "opt/kafka/bin/kafka-topics.sh -> /app/testbed\n1$",
        await Bash("""
            mkdir -p blobs/sha256; echo '{"manifests":[{"digest":"sha256:m"}]}' > index.json
            echo '{"config":{"digest":"sha256:c"},"layers":[]}' > blobs/sha256/m
            echo '{"config":{"Entrypoint":["/app/testbed"]},"rootfs":{"diff_ids":[]}}' > blobs/sha256/c
            tar cf image *; testbed links /opt/kafka/bin --image image; tar xf image; cd blobs/sha256
            digests() { grep -oE '[0-9a-f]{64}' $1; }
            set -- $(digests $(digests ../../index.json))
            tar tvf $2 | grep topics.sh; grep -c $(sha256sum < $2 | digests) $1
            """));

    [Theory]
    [InlineData("libgssapi_krb5.so.2", "0")]
    [InlineData("libssl.so.3", "1")]
    public async Task An_image_without_the_library_of_Kerberos_gets_a_warning(string file, string count) =>
        Assert.Equal(count, await Bash($$$"""
            mkdir -p blobs/sha256 usr/lib; touch usr/lib/{{{file}}}; tar czf blobs/sha256/l usr
            echo '{"manifests":[{"digest":"sha256:m"}]}' > index.json
            layer='{"digest":"sha256:l","mediaType":"application/vnd.oci.image.layer.v1.tar+gzip"}'
            echo '{"config":{"digest":"sha256:c"},"layers":['$layer']}' > blobs/sha256/m
            echo '{"config":{"Entrypoint":["/app/testbed"]},"rootfs":{"diff_ids":[]}}' > blobs/sha256/c
            tar cf image blobs index.json; testbed links /opt/kafka/bin --image image > said 2>&1 || cat said
            grep -c 'no GSSAPI library' said
            """));

    [Fact]
    public async Task A_link_prints_the_version() =>
        Assert.Matches(@"^\d+\.\d+", await Bash("testbed links . > /dev/null; ./kafka-topics.sh --version"));

    [Fact]
    public async Task Health_lists_the_kinds_after_an_unknown_one() =>
        Assert.Contains("disk-almost-full", await Bash("testbed health --ignore disk-filled"));

    [Fact]
    public async Task A_profile_names_the_cluster_unless_a_flag_does() =>
        Assert.Matches("^(healthy.*\n){3}.*no profile 'typo'.*choose one of good$", await Bash($"""
            mkdir testbed; printf 'bootstrap.servers = {broker.Address} \r\n' > testbed/good.properties
            testbed health --profile good
            TESTBED_PROFILE=good testbed health
            TESTBED_PROFILE=typo testbed health --bootstrap-server {broker.Address}
            testbed health --profile typo
            """));

    [Fact]
    public async Task A_client_takes_its_login_from_the_JAAS_file_of_KAFKA_OPTS() =>
        Assert.Matches("^.*needs a username.*\n.*does not use SASL", await Bash($$"""
            printf 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN' > client
            echo 'KafkaClient { a.PlainLoginModule required username="a" password="b"; };' > jaas
            list() { testbed topics --list --bootstrap-server {{broker.Address}} --command-config client; }
            list
            KAFKA_OPTS=-Djava.security.auth.login.config=jaas list
            """));

    [LongFact]
    public async Task A_run_of_many_seeds_restarts_itself_with_its_flags_and_leaves_no_file() =>
        Assert.Equal("DOTNET_TieredCompilation=0\nsame\nmany", await Bash("""
            export TMPDIR=$PWD; unset ${!DOTNET_GC*} DOTNET_gcConcurrent DOTNET_TieredCompilation
            run='sim run --seconds 1 --features none --seed'
            testbed $run 1..8 > many &
            until [ -s many ] || ! kill -0 $!; do sleep 0.05; done
            grep -ao DOTNET_TieredCompilation=0 /proc/$!/environ
            wait $! && grep -qF "$(testbed $run 1 | sed 's/wall.*//')" many && echo same
            ls
            """));

    private static async Task<string> Bash(string script)
    {
        using var folder = new TemporaryFolder();
        var start = new ProcessStartInfo("bash", ["-c", $"exec 2>&1\n{script}"])
        {
            WorkingDirectory = folder.Path,
        };
        start.Environment["PATH"] =
            $"{AppContext.BaseDirectory}{Path.PathSeparator}{start.Environment["PATH"]}";
        start.Environment["XDG_CONFIG_HOME"] = folder.Path;
        return (await ProcessRun.Of(start)).Output.TrimEnd();
    }
}
