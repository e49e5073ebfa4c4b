using System;
using System.IO;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop.Packages;

/// <summary>Installs each package from its file into an empty folder, and runs tests with it.</summary>
[Collection(nameof(ReleaseFiles))]
public sealed class InstalledPackageTests(ReleaseFiles release) : IDisposable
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

    [FactWith(Need.TestRunners | Need.ConfluentPython | Need.KafkaPython)]
    public async Task The_wheel_serves_pytest_with_xdist()
    {
        var output = await Run("""
            /usr/bin/python3 -m venv --without-pip --system-site-packages venv
            venv/bin/python -m pip install --no-index --find-links "$RELEASE" testbed-kafka
            cp "$ROOT"/tests/Interop/Packages/python/*.* .
            venv/bin/python -m pytest -n 2 -W error::ResourceWarning
            """);
        var failed = await release.Run(_folder, "venv/bin/python -m pytest failing.py");
        var patched = await release.Run(_folder, "venv/bin/python patched.py");

        Assert.Contains(" 13 passed", output);
        Assert.Matches("(?s)has only 0 of 1 records.*- Testbed -.*broker 3 was killed", failed.Output);
        Assert.DoesNotContain("Traceback", patched.Errors);
        Assert.Contains("info", patched.Errors);
        await AssertCommand("venv/bin/testbed");
        await AssertAdvice("venv/bin/testbed");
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
            tools=$ROOT/runner/Shipping/Packages/Node/node_modules
            "$tools/.bin/tsc" --noEmit --strict --module nodenext \
                --typeRoots "$tools/@types" --types node *.mts
            node --test-reporter=tap orders.test.mjs
            """);

        Assert.Contains("# pass 8", output);
        await AssertCommand("node_modules/.bin/testbed");
        await AssertAdvice("node_modules/.bin/testbed");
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
        await AssertAdvice(WithJUnit + "java -jar \"$jar\"");
        await AssertNothingStays(WithJUnit + "$junit Killed");
    }

    [FactWith(Need.Long | Need.TestRunners)]
    public async Task No_class_of_JUnit_changes_the_next_one()
    {
        var output = await Run(WithJUnit + """
            CLASSPATH+=$(printf ':%s' /usr/share/java/spring3-{test,context,core,beans,aop,expression}.jar)
            CLASSPATH+=:/usr/share/java/commons-logging.jar
            javac -proc:none -Xlint:all,-path -Werror -d . "$sources"/LifeCycleTest.java
            $junit LifeCycleTest
            """);

        Assert.Contains(" 6 tests successful", output);
    }

    [FactWith(Need.Long | Need.TestRunners)]
    public async Task The_jar_deletes_the_programs_of_versions_that_are_not_used_any_more()
    {
        var output = await Run(WithJUnit + """
            mkdir -p cache/testbed/{old,recent}-$CLASSIFIER
            touch cache/testbed/recent-$CLASSIFIER/testbed
            touch -d '2 days ago' cache/testbed/old-$CLASSIFIER/testbed
            TESTBED_PROGRAM= java -jar "$jar" --version
            ls cache/testbed
            """);

        Assert.Contains("recent-", output);
        Assert.DoesNotContain("old-", output);
    }

    [FactWith(Need.Long | Need.TestRunners | Need.JavaTools)]
    public async Task The_jar_serves_the_client_of_Kafka()
    {
        var output = await Run(WithJUnit + """
            CLASSPATH+=":$KAFKA_HOME/libs/*"
            javac -proc:none -Xlint:all,-path -Werror -d . "$sources"/OrdersTest.java
            $junit OrdersTest --select-class SecuredOrdersTest
            """);

        Assert.Contains(" 2 tests successful", output);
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
        Assert.Contains("no issues found", await Run("\"$ROOT/runner/Shipping/Packages/lint.sh\""));

    public void Dispose() => _folder.Dispose();

    private async Task<string> Run(string script) => (await release.Run(_folder, script)).Succeeded();

    private async Task AssertCommand(string command)
    {
        var run = await release.Run(_folder, $"{command} test-cluster --brokers 'a few'");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("'a few' is not a whole number", run.Errors);
    }

    /// <summary>A missing interpreter gives the same error as the missing loader of glibc.</summary>
    private async Task AssertAdvice(string command)
    {
        const string Program = "echo '#!/missing' >broken; export TESTBED_PROGRAM=$PWD/broken";
        var withoutLoader = await release.Run(_folder, $"{Program}; chmod +x broken\n{command} --version");
        var forbidden = await release.Run(_folder, $"{Program}; chmod -x broken\n{command} --version");

        Assert.Contains("It needs glibc", withoutLoader.Errors);
        Assert.Contains("noexec", forbidden.Errors);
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
