using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Threading;
using Xunit.Abstractions;
using Xunit.Sdk;

/// <summary>
/// Runs the xunit tests of any test project where `dotnet test` is missing, as under Wine. .NET calls it if
/// DOTNET_STARTUP_HOOKS names this assembly. Arguments choose the tests by parts of their names.
/// </summary>
[SuppressMessage("Design", "MA0047", Justification = ".NET looks for this name outside all namespaces.")]
internal sealed class StartupHook
    : Xunit.LongLivedMarshalByRefObject, IMessageSink, ITestFrameworkDiscoveryOptions,
        ITestFrameworkExecutionOptions
{
    /// <summary>The trait of a test that cannot run under Wine.</summary>
    public const string WineLacks = "Wine lacks";

    private readonly string[] _wanted = Environment.GetCommandLineArgs()[1..];
    private readonly List<ITestCase> _found = [];
    private readonly AssemblyName _name = Assembly.GetEntryAssembly()!.GetName();
    private bool _hasFailed;

    public static void Initialize()
    {
        Environment.SetEnvironmentVariable("DOTNET_STARTUP_HOOKS", null);    // for child processes
        var hook = new StartupHook();
        using var framework = new XunitTestFramework(hook);
        framework.GetDiscoverer(Reflector.Wrap(Assembly.GetEntryAssembly())).Find(false, hook, hook);
        Thread.Sleep(Timeout.Infinite);
    }

    public bool OnMessage(IMessageSinkMessage message)
    {
        switch (message)
        {
            case ITestCaseDiscoveryMessage { TestCase: var test }
                when test.Traits.TryGetValue(WineLacks, out var lacking):
                Console.WriteLine($"NOT RUN {test.DisplayName}: {WineLacks} {lacking[0]}");
                break;
            case ITestCaseDiscoveryMessage { TestCase: var test }
                when _wanted is [] || Array.Exists(_wanted, test.DisplayName.Contains):
                _found.Add(test);
                break;
            case IDiscoveryCompleteMessage:
                new XunitTestFramework(this).GetExecutor(_name).RunTests(_found, this, this);
                break;
            case IFailureInformation failure:
                _hasFailed = true;
                Console.WriteLine($"FAILED {(failure as ITestMessage)?.Test.DisplayName}");
                Console.WriteLine(string.Join('\n', [.. failure.Messages, .. failure.StackTraces]));
                break;
            case ITestAssemblyFinished end:
                var passed = end.TestsRun - end.TestsFailed - end.TestsSkipped;
                Console.WriteLine(
                    $"{_name.Name}: {passed} passed, {end.TestsFailed} failed, {end.TestsSkipped} skipped");
                Environment.Exit(_hasFailed || passed == 0 ? 1 : 0);
                break;
        }
        return true;
    }

    /// <summary>All options keep their defaults.</summary>
    public TValue GetValue<TValue>(string name) => default!;

    public void SetValue<TValue>(string name, TValue value) => throw new NotSupportedException();
}
