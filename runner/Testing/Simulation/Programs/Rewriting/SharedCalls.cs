using System.Collections.Concurrent;
using System.Linq;
using Mono.Cecil;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Lists the calls on collections, locks, signals and clients whose effect is known. For all other calls, see
/// <see cref="UnlistedCalls"/>.
/// </summary>
internal static class SharedCalls
{
    /// <summary>These are mostly local, so in a package only those in fields count.</summary>
    public const string Buffers = "System.Text.StringBuilder|System.IO.Stream|System.IO.MemoryStream";

    private const string Caches = "Microsoft.Extensions.Caching.Memory.*";
    private const string Collections = "System.Collections.Generic.*|System.Collections.Concurrent.*";
    private const string Lists = "System.Collections.Generic.*List`1";
    private const string Linq = "System.Linq.Enumerable";
    private const string Sources = "System.Threading.CancellationTokenSource";
    private const string Promises = "System.Threading.Tasks.TaskCompletionSource*";

    /// <summary>The first row that fits a call decides.</summary>
    private static readonly (string Types, string Names, AccessKind Kind)[] Rows =
    [
        (Collections, "get_Count|get_Is*|get_Capacity|get_Keys|get_Values", AccessKind.Peek),
        (Lists, "get_Item", AccessKind.Peek),
        (Lists, "set_Item", AccessKind.Set),
        ("System.Collections.*Dictionary`2|*.SortedList`2", "set_Item|TryAdd", AccessKind.Put),
        (Collections, "Add*|Remove*|TryRemove|Clear|Insert*|Sort|Reverse|*With", AccessKind.Change),
        (Collections, "Enqueue*|Dequeue*|TryDequeue|Push*|Pop|TryPop*", AccessKind.Change),
        ("*.Concurrent.*", "TryAdd|Take|TryTake|GetOrAdd|TryUpdate|CompleteAdding", AccessKind.Change),
        (Collections, "get_Item|TryGetValue|GetValueOrDefault|Contains*|GetEnumerator", AccessKind.Read),
        (Collections, "ToArray|CopyTo|ForEach|Find*|Exists|IndexOf|*Peek|GetRange", AccessKind.Read),
        (Collections, ".ctor|ConvertAll|get_Min|get_Max|get_First|get_Last", AccessKind.Read),
        (Linq, "To*|Min*|Max*|Sum|Average|All|Aggregate|Contains", AccessKind.Read),
        (Linq, "*", AccessKind.Peek),
        ("*.Threading.Monitor|*.Threading.Lock|*.ReaderWriterLockSlim", "Enter*|TryEnter*", AccessKind.Lock),
        ("System.Threading.SemaphoreSlim", "Wait*|Release|Dispose", AccessKind.Set),
        ("System.Threading.SemaphoreSlim", "get_CurrentCount", AccessKind.Peek),
        ("*.ManualResetEventSlim|System.Threading.*WaitHandle", "Set|Reset|WaitOne", AccessKind.Set),
        ("System.Threading.CountdownEvent", "Signal|*AddCount|Reset", AccessKind.Set),
        (Sources, "Dispose|TryReset", AccessKind.Set),
        (Sources, "get_Token|Cancel*", AccessKind.Peek),
        (Promises, "Set*|TrySet*", AccessKind.Set),
        ("System.Threading.Timer|System.Timers.Timer", "Change|Dispose|Start|Stop", AccessKind.Set),
        ("System.Threading.Channels.ChannelWriter`1", "*Write|WriteAsync|*Complete", AccessKind.Set),
        (Buffers, "Append*|Clear|Write|WriteByte|WriteAsync|SetLength", AccessKind.Change),
        (Buffers, "Write*|Seek|set_Position", AccessKind.Set),
        (Buffers, "ToArray|GetBuffer", AccessKind.Peek),
        (Caches, "Get|TryGetValue", AccessKind.Peek),
        (Caches, "GetOrCreate*|Set|CreateEntry|Remove|Clear", AccessKind.Set),
        ("*.Json.JsonSerializer|*.Json.JsonConvert", "Serialize*", AccessKind.Read),
        ("System.Net.Http.HttpClient", "get_DefaultRequestHeaders", AccessKind.Set),
        ("System.Net.Http.HttpClient|*.HttpClientJsonExtensions", "*Async", AccessKind.Peek),
        ("Confluent.Kafka.Message`2", "set_*", AccessKind.Set),
        ("Confluent.Kafka.Message`2", "get_*", AccessKind.Peek),
        ("*Core.DbContext|*Core.DbSet`1", "Add*|Attach*|Update*|Remove*|SaveChanges*", AccessKind.Change),
        ("Confluent.Kafka.IConsumer`2", "StoreOffset|Commit|Pause|Resume|Seek|Close", AccessKind.Set),
        ("Confluent.Kafka.IProducer`2", "Produce*|*Transaction", AccessKind.Set),
    ];

    private static readonly ConcurrentDictionary<(string Type, string Name), AccessKind?> Known = new();

    /// <summary>
    /// Returns null for other calls. A static method or a constructor accesses its first argument.
    /// </summary>
    public static AccessKind? KindOf(MethodReference called)
    {
        var type = called.DeclaringType.GetElementType();
        if (type.IsValueType || type.IsNested || called.DeclaringType.IsArray
            || !Wildcards.Match("System.*|Confluent.Kafka|Microsoft.*|Newtonsoft.Json", type.Namespace))
        {
            return null;
        }
        var hasOwner = HasSelf(called) || (called.Parameters is [var first, ..]
            && Signatures.Close(first.ParameterType, called)
                is { IsValueType: false, IsGenericParameter: false, IsByReference: false, IsPointer: false });
        return hasOwner ? Known.GetOrAdd((type.FullName, called.Name), Find) : null;
    }

    public static bool HasSelf(MethodReference called) => called is { HasThis: true, Name: not ".ctor" };

    /// <summary>Whether the first argument is the key of a dictionary.</summary>
    public static bool HasKey(MethodReference called) => HasSelf(called)
        && Wildcards.Match("*Dictionary`2|SortedList`2", called.DeclaringType.Name)
        && called.Parameters is
            [{ ParameterType: GenericParameter { Position: 0, Type: GenericParameterType.Type } }, ..];

    /// <summary>Returns the delegate that the call runs without a lock if a key is new, or null.</summary>
    public static ParameterDefinition? FactoryOf(MethodReference called) =>
        called.Name is "GetOrAdd" or "AddOrUpdate" or "GetOrCreate" or "GetOrCreateAsync"
            ? called.Parameters.FirstOrDefault(static one => one.ParameterType.Name == "Func`2")
            : null;

    /// <summary>Describes the call for a story.</summary>
    /// <param name="called">The member.</param>
    /// <param name="field">The field that holds the object, if it is known.</param>
    public static string DeedOf(MethodReference called, string? field)
    {
        var type = called.DeclaringType.Name.Split('`')[0];
        var owner = field ?? (HasSelf(called) ? $"the {type}" : "an object");
        return called.Name switch
        {
            _ when KindOf(called) == AccessKind.Lock => "asked for a lock",
            ".ctor" => $"copied {owner}",
            "GetEnumerator" => $"began to enumerate {owner}",
            "get_Item" => $"read an item of {owner}",
            "set_Item" => $"wrote an item of {owner}",
            ['g', 'e', 't', '_', .. var property] => $"read {property} of {owner}",

            // Replay lines name a listed call by the hash of its words, so those words must stay.
            ['s', 'e', 't', '_', .. var property] when KindOf(called) is null => $"set {property} of {owner}",
            var name => $"called {name} on {owner}",
        };
    }

    private static AccessKind? Find((string Type, string Name) call) => Rows
        .Where(row => Wildcards.Match(row.Types, call.Type) && Wildcards.Match(row.Names, call.Name))
        .Select(static row => (AccessKind?)row.Kind)
        .FirstOrDefault();
}
