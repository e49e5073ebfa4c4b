using System;
using System.Linq;
using Mono.Cecil;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Decides which code is rewritten, and which static fields belong to one start.</summary>
internal static class RewriteScope
{
    /// <summary>The test's process and the programs use the same, unchanged copy of these.</summary>
    private const string Shared = "Confluent.Kafka|FSharp.Core|FsCheck*|xunit*|nunit*|NUnit*|MSTest*|testhost"
        + "|Microsoft.Extensions.DependencyInjection.Abstractions|Microsoft.Extensions.Logging.Abstractions"
        + "|Microsoft.VisualStudio.*|Microsoft.Testing.*|Microsoft.TestPlatform.*|Microsoft.CodeCoverage*"
        + "|Mono.Cecil*|Testbed.Testing*|Testbed.Foundation|Testbed.Compression|Testbed.Wire|Testbed.Log"
        + "|Testbed.Client|Testbed.Node|Testbed.Net|Testbed.Models|Testbed.Sim|Testbed.Schemas"
        + "|Testbed.Private.*";

    /// <summary>
    /// Libraries of the runtime that use threads, clocks or static lists, and whose types its other libraries
    /// do not expose. The facades must forward to the copies. Microsoft.Extensions exposes types of
    /// DiagnosticSource, so its libraries in the runtime are copied too.
    /// </summary>
    private const string CopiedRuntime = "netstandard|mscorlib|System.Diagnostics.DiagnosticSource"
        + "|System.Threading.Channels|System.Threading.Tasks.Parallel|System.Threading.Tasks.Dataflow"
        + "|System.Linq.Parallel|System.Transactions*|System.Data|System.Data.*|Microsoft.Extensions.*";

    /// <summary>These keep only caches and constants in static fields, or serve the test itself.</summary>
    private const string SharedStatics = "Microsoft.AspNetCore*|Microsoft.Net.*|Microsoft.Extensions.Options*"
        + "|Microsoft.Extensions.Configuration*|Microsoft.Extensions.DependencyInjection"
        + "|Microsoft.Extensions.File*|Microsoft.Extensions.Hosting*|Microsoft.Extensions.Logging*"
        + "|Microsoft.Extensions.Primitives|System.Threading.*|System.Data.Common|SQLitePCLRaw.*|RocksDbSharp"
        + "|Castle.Core|Moq|NSubstitute|FakeItEasy|FluentAssertions|AwesomeAssertions|Shouldly";

    /// <summary>The exceptions among them: ASP.NET Core counts its requests in these types.</summary>
    private const string Counters = "CorrelationIdGenerator|HttpRequestIdentifierFeature";

    /// <summary>All services of a run use one monitor, whose states this class caches.</summary>
    private const string CoyoteMonitor = "Microsoft.Coyote.Specifications.Monitor";

    /// <summary>Races are not sought in the platform, or in clients, serializers and loggers.</summary>
    private const string Trusted = "System.*|netstandard|mscorlib|Microsoft.*|Azure.*|AWSSDK.*|Grpc.*|Npgsql*"
        + "|StackExchange.*|RESPite*|Pipelines.*|Dapper*|Newtonsoft.*|NJsonSchema*|Google.*|Avro"
        + "|MessagePack*|YamlDotNet|Confluent.*|Serilog*|NLog*|log4net|OpenTelemetry*|Prometheus*|AutoMapper*"
        + "|protobuf-net*|Autofac*|FastExpressionCompiler*|Spectre.*|Humanizer*|MongoDB.*|DnsClient";

    /// <summary>Coverage tools add these types, which must write to real files.</summary>
    private const string Coverage = "Coverlet.Core.Instrumentation*|Microsoft.CodeCoverage.*|AltCover.*";

    /// <summary>Compilers generate these types for cached lambdas, call sites and constants.</summary>
    private const string Generated = "*<>*|<PrivateImplementationDetails*|*<RegexGenerator_g>*";

    public static string PackageName { get; } = typeof(RewriteScope).Assembly.GetName().Name!;

    public static bool IsShared(string assembly) => Wildcards.Match(Shared, assembly)
        || (Frameworks.IsInRuntime(assembly) && !IsCopiedRuntime(assembly));

    public static bool IsCopiedRuntime(string assembly) => Wildcards.Match(CopiedRuntime, assembly);

    /// <summary>The compiler is large, and runs outside the simulation; see CompilerShims.</summary>
    public static bool IsLeftAlone(string assembly) => Wildcards.Match("Microsoft.CodeAnalysis*", assembly);

    public static bool IsLeftAlone(TypeDefinition type) => Wildcards.Match(Coverage, type.FullName);

    /// <summary>The bodies of lambdas count, although the compiler puts them into its own types.</summary>
    public static bool IsHandwritten(MethodDefinition method) => !IsGenerated(method.DeclaringType)
        || (!method.IsConstructor && Wildcards.Match("*<>c*", method.DeclaringType.FullName));

    public static bool IsTestCode(ModuleDefinition module) => module.AssemblyReferences.Any(
        static one => one.Name == PackageName && one.MetadataToken.RID != 0);    // 0 if rewriting added it

    public static bool SharesStatics(string assembly) =>
        Wildcards.Match(SharedStatics, assembly) || IsShared(assembly) || IsLeftAlone(assembly);

    public static bool IsTrusted(string assembly) =>
        Wildcards.Match(Trusted, assembly) && assembly != "System.Reactive";

    /// <summary>Whether the module gets probes for races. The test's fakes need not be thread-safe.</summary>
    public static bool MayRace(ModuleDefinition module, bool isOwn) => !IsTestCode(module)
        && !SharesStatics(module.Assembly.Name.Name) && (isOwn || !IsTrusted(module.Assembly.Name.Name));

    /// <summary>Whether each start has its own static fields of the type.</summary>
    public static bool HasOwnStatics(TypeDefinition type) =>
        (!SharesStatics(type.Module.Assembly.Name.Name) || Wildcards.Match(Counters, type.Name))
        && !IsTestCode(type.Module) && !IsGenerated(type) && !IsLeftAlone(type)
        && type.BaseType?.Name != "EventSource" && type.FullName != CoyoteMonitor
        && !type.Fields.Any(static one =>
            one.IsStatic && (one.RVA != 0 || one.FieldType.IsPointer || one.FieldType.IsFunctionPointer));

    /// <summary>A few shims suit only some callers.</summary>
    public static bool Applies(MethodDefinition shim, MethodDefinition caller) =>
        shim.DeclaringType.Name switch
        {
            nameof(DictionaryShims) => !SharesStatics(caller.Module.Assembly.Name.Name),
            nameof(HashCodeShims) => !caller.Name.EndsWith(nameof(GetHashCode), StringComparison.Ordinal)
                && !SharesStatics(caller.Module.Assembly.Name.Name),

            // An iterator compares real threads to save an allocation.
            _ => shim.Name != nameof(ThreadShims.get_CurrentManagedThreadId)
                || !caller.DeclaringType.Fields.Any(static one => one.Name == "<>l__initialThreadId")
                || caller.Name == "MoveNext",
        };

    public static bool IsGenerated(TypeDefinition type) => Wildcards.Match(Generated, type.FullName);
}
