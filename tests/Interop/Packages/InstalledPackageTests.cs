using System;
using System.IO;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop.Packages;

/// <summary>Installs each package from its file into an empty folder, and runs tests with it.</summary>
public sealed class InstalledPackageTests(ReleaseFiles release) : IClassFixture<ReleaseFiles>, IDisposable
{
    private const int KilledCode = 137;

    private const string WithJUnit = """
        jar=$(echo "$RELEASE"/testbed-junit-*-$CLASSIFIER.jar)
        sources=$ROOT/tests/Interop/Packages/java
        export CLASSPATH=$jar:$(printf '%s:' /usr/share/java/junit-{jupiter,platform}-*[a-z].jar).
        CLASSPATH+=$(printf ':%s' /usr/share/java/{opentest4j*[a-z],opentest4j,picocli,apiguardian-api}.jar)
        export JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
        junit='java org.junit.platform.console.ConsoleLauncher --select-class'

        """;

    private readonly TemporaryFolder _folder = new();

    [FactWith(Need.TestRunners | Need.ConfluentPython)]
    public async Task The_wheel_serves_pytest_with_xdist()
    {
        var output = await Run("""
            /usr/bin/python3 -m venv --without-pip --system-site-packages venv
            venv/bin/python -m pip install --no-index --find-links "$RELEASE" testbed-kafka
            cp "$ROOT"/tests/Interop/Packages/python/*.* .
            venv/bin/python -m pytest -n 2 -W error::ResourceWarning
            """);

        Assert.Contains(" 8 passed", output);
        await AssertCommand("venv/bin/testbed");
        await AssertNothingStays("venv/bin/python -m pytest killed.py");
    }

    [FactWith(Need.TestRunners | Need.KafkaJs)]
    public async Task The_npm_packages_serve_the_runner_of_Node()
    {
        var output = await Run("""
            echo {} >package.json
            npm install --offline --no-audit "$RELEASE"/testbed-kafka-{[0-9],$PLATFORM}*.tgz
            ln -s "$ROOT"/tests/Interop/node/node_modules/{kafkajs,@confluentinc} node_modules
            cp "$ROOT"/tests/Interop/Packages/node/* .
            node --test-reporter=tap orders.test.mjs
            """);

        Assert.Contains("# pass 4", output);
        await AssertCommand("node_modules/.bin/testbed");
        await AssertNothingStays("node killed.mjs");
        await AssertNothingStays("node orphaned.mjs");
    }

    [FactWith(Need.TestRunners)]
    public async Task The_jar_serves_JUnit()
    {
        var output = await Run(WithJUnit + """
            javac -Xlint:all,-path -Werror -d . "$sources"/{ExtensionTest,Killed}.java
            $junit ExtensionTest
            """);

        Assert.Contains(" 6 tests successful", output);
        await AssertCommand(WithJUnit + "java -jar \"$jar\"");
        await AssertNothingStays(WithJUnit + "$junit Killed");
    }

    [FactWith(Need.TestRunners | Need.JavaTools)]
    public async Task The_jar_serves_the_client_of_Kafka()
    {
        var output = await Run(WithJUnit + """
            CLASSPATH+=":$KAFKA_HOME/libs/*"
            javac -proc:none -Xlint:all,-path -Werror -d . "$sources"/OrdersTest.java
            $junit OrdersTest
            """);

        Assert.Contains(" 1 tests successful", output);
    }

    [FactWith(Need.TestRunners)]
    public async Task The_script_installs_an_archive_and_refuses_a_damaged_one()
    {
        await Run("sh \"$RELEASE/install.sh\" --to 'my bin'");
        var damaged = await release.Run(_folder, """
            cp "$RELEASE"/{SHA256SUMS,*$PLATFORM.tar.xz} .
            truncate -s -1 *.tar.xz
            sh "$ROOT/install.sh" --archive *.tar.xz --to 'my bin'
            """);

        Assert.Equal(1, damaged.ExitCode);
        Assert.Contains("is not in ./SHA256SUMS", damaged.Errors);
        await AssertCommand("'my bin/testbed'");
    }

    [FactWith(Need.TestRunners | Need.Linters)]
    public async Task The_sources_pass_their_linters() =>
        Assert.Contains("no issues found", await Run("\"$ROOT/runner/Packages/lint.sh\""));

    public void Dispose() => _folder.Dispose();

    private async Task<string> Run(string script) => (await release.Run(_folder, script)).Succeeded();

    private async Task AssertCommand(string command)
    {
        var run = await release.Run(_folder, $"{command} test-cluster --brokers 'a few'");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("'a few' is not a whole number", run.Errors);
    }

    /// <summary>The runner notes its cluster's process and folder, and then kills itself.</summary>
    private async Task AssertNothingStays(string runner)
    {
        Assert.Equal(KilledCode, (await release.Run(_folder, $"{runner} &>killed.log")).ExitCode);
        var facts = (await File.ReadAllTextAsync(_folder.PathOf("cluster.txt"))).Split(' ', 2);

        // A zombie has no working directory.
        await Deadline.Until(() => Task.FromResult(Directory.Exists($"/proc/{facts[0]}/cwd")), runs => !runs);
        Assert.False(Directory.Exists(facts[1]));
    }
}
