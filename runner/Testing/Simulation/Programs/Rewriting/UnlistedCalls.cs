using System.Collections.Concurrent;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Rates the calls on objects of .NET and of trusted packages that <see cref="SharedCalls"/> does not list.
/// Their code has no probes, so each call counts as an access unless its type is known to be safe. Such an
/// access only lets the search hold a thread there. It fails no test by itself.
/// </summary>
internal static class UnlistedCalls
{
    /// <summary>These never change, or never leave one thread.</summary>
    private const string Constant = "System.String|System.Type|System.Uri|System.Version|System.Tuple*"
        + "|System.*Delegate|System.Action*|System.Func`*|System.EventHandler*|System.Predicate`1"
        + "|System.Comparison`1|*Exception|*EventArgs|System.TimeZoneInfo|System.Reflection.*"
        + "|System.Runtime.*|System.Globalization.*|System.Linq.*|System.Collections.Immutable.*"
        + "|System.Collections.Frozen.*|System.Text.*Encoding|System.Text.RegularExpressions.*"
        + "|System.*Enumerator*|System.I*Disposable|System.*Comparer*|System.IComparable*"
        + "|System.IEquatable`1";

    /// <summary>These are made for several threads, and one call does not prepare the next.</summary>
    private const string ThreadSafe = "System.Threading.*|System.Collections.Concurrent.*|System.Lazy`*"
        + "|System.TimeProvider|System.IServiceProvider|System.Buffers.*Pool`1|System.Diagnostics.Activity*"
        + "|System.Diagnostics.Metrics.*|System.Diagnostics.Tracing.*|System.Diagnostics.Diagnostic*"
        + "|System.Net.Http.HttpClient|System.Net.Http.IHttpClientFactory|Microsoft.Extensions.*"
        + "|*DataSource|*.IDbContextFactory`1|Confluent.Kafka.I*|Confluent.SchemaRegistry.*"
        + "|StackExchange.Redis.*|MongoDB.Driver.IMongo*|MongoDB.Driver.MongoClient|Azure.*Client|Amazon.*"
        + "|Grpc.Net.*|Serilog.*|NLog.*|log4net.*|OpenTelemetry.*|Prometheus.*|AutoMapper.*|Autofac.*";

    /// <summary>No order of whole calls on these can harm, so a hold would show nothing.</summary>
    private const string WithoutOrder = "System.Random|System.Security.Cryptography.RandomNumberGenerator";

    private const string Safe = $"{Constant}|{ThreadSafe}|{WithoutOrder}";

    private const string Looks = "get_*|As*|ToString|Equals|GetHashCode|GetType";
    private const string Changes = "Add*|Append*|Insert*|Remove*|Clear|Enqueue|Dequeue|Push|Pop|Advance"
        + "|Write|WriteAsync|WriteLine*|*ComputeHash*|Transform*Block|*HashAndReset";

    private const string Reads = "Get*|TryGet*|Contains*|Is*|Has*|To*|Find*|IndexOf*|CopyTo|*Clone";

    private static readonly ConcurrentDictionary<(string Type, string Name), AccessKind?> Known = new();

    /// <summary>Returns null for a call that is no access.</summary>
    public static AccessKind? KindOf(Instruction call)
    {
        var called = (MethodReference)call.Operand;
        var type = called.DeclaringType.GetElementType();
        if (!SharedCalls.HasSelf(called) || called.DeclaringType.IsArray || type.IsNested
            || !RewriteScope.IsTrusted(type.Scope.Name)
            || Known.GetOrAdd((type.FullName, called.Name), Find) is not { } kind)
        {
            return null;
        }

        // A reference to a type does not always tell a struct, whose receiver is no object.
        return call.OpCode == OpCodes.Callvirt || type.Resolve() is { IsValueType: false } ? kind : null;
    }

    private static AccessKind? Find((string Type, string Name) call) => call switch
    {
        ("System.Object", not nameof(ToString)) => null,
        _ when Wildcards.Match(Safe, call.Type) => null,
        _ when Wildcards.Match(Looks, call.Name) => AccessKind.Peek,
        _ when Wildcards.Match(Changes, call.Name) => AccessKind.Change,
        _ => Wildcards.Match(Reads, call.Name) ? AccessKind.Read : AccessKind.Set,
    };
}
