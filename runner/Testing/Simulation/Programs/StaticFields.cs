using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// The static fields of one start of a program. Rewritten code names a field by its type and its position
/// among the type's static fields. The position of a ThreadStatic field is inverted.
/// </summary>
internal sealed class StaticFields
{
    /// <summary>The new name of a module's static constructor, which reflection cannot find.</summary>
    public const string ModuleInitializer = "<initialize>";

    private const BindingFlags Declared =
        BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, (FieldInfo[] Fields, Action? Initialize)> Layouts =
        new();

    [ThreadStatic]
    private static nint _dueType;

    private readonly ConcurrentDictionary<nint, TypeState> _types = new();
    private readonly ConcurrentDictionary<Module, bool> _modules = new();

    public static T Get<T>(RuntimeTypeHandle type, int position) => Address<T>(type, position);

    public static void Set<T>(T value, RuntimeTypeHandle type, int position) =>
        Address<T>(type, position) = value;

    public static ref T Address<T>(RuntimeTypeHandle type, int position) =>
        ref ((StrongBox<T>)(Slot(type, position) ??= new StrongBox<T>())).Value!;

    public static void Initialize(RuntimeTypeHandle type) => ProgramProcess.Current.Statics.StateOf(type);

    /// <summary>Called first by a static constructor. Returns false if the runtime has called that.</summary>
    public static bool IsDue(RuntimeTypeHandle type) => _dueType == type.Value;

    /// <summary>Returns null if the field has not moved.</summary>
    public static int? PositionOf(FieldInfo field)
    {
        if (field is not { IsStatic: true, IsLiteral: false, DeclaringType: { } type }
            || type.ContainsGenericParameters || !OriginalModule.HasMovedStatics(type))
        {
            return null;
        }
        var index = Array.FindIndex(LayoutOf(type).Fields, field.HasSameMetadataDefinitionAs);
        return field.IsDefined(typeof(ThreadStaticAttribute)) ? ~index : index;
    }

    /// <summary>Returns the holder of a field's value for reflection; null if it has not moved.</summary>
    public static IStrongBox? BoxOf(FieldInfo field) => PositionOf(field) is { } position
        ? (IStrongBox?)(Slot(field.DeclaringType!.TypeHandle, position)
            ??= Activator.CreateInstance(typeof(StrongBox<>).MakeGenericType(field.FieldType)))
        : null;

    /// <summary>Runs the module's initializers, once for each start.</summary>
    public void InitializeModule(Module module)
    {
        if (_modules.TryAdd(module, true))
        {
            Array.Find(module.GetMethods(Declared), static one => one.Name == ModuleInitializer)?.Invoke(
                null, null);
        }
    }

    private static ref object? Slot(RuntimeTypeHandle type, int position)
    {
        var process = ProgramProcess.Current;
        var state = process.Statics.StateOf(type);
        return ref position >= 0
            ? ref state.Boxes[position]
            : ref process.Threads.Current.Slot(state, position);
    }

    private static (FieldInfo[] Fields, Action? Initialize) LayoutOf(Type type) => Layouts.GetOrAdd(
        type,
        static type => (
            [.. type.GetFields(Declared).OrderBy(static field => field.MetadataToken)],
            InitializerOf(type)));

    /// <summary>Reflection runs a static constructor only once, so the delegate takes its address.</summary>
    private static Action? InitializerOf(Type type)
    {
        if (!OriginalModule.HasMovedStatics(type) || type.ContainsGenericParameters
            || type.TypeInitializer is not { } constructor)
        {
            return null;
        }
        RuntimeHelpers.RunClassConstructor(type.TypeHandle);    // the runtime's only call, without an effect
        var address = constructor.MethodHandle.GetFunctionPointer();
        var run = (Action)Activator.CreateInstance(typeof(Action), null, address)!;
        return () =>
        {
            _dueType = type.TypeHandle.Value;
            run();
        };
    }

    private TypeState StateOf(RuntimeTypeHandle handle) =>
        _types.TryGetValue(handle.Value, out var state) && state is { InitializedBy: null, Error: null }
            ? state
            : Prepare(Type.GetTypeFromHandle(handle)!);

    private TypeState Prepare(Type type)
    {
        InitializeModule(type.Module);
        var fiber = Fiber.Current;
        if (!_types.TryGetValue(type.TypeHandle.Value, out var state))
        {
            var (fields, initialize) = LayoutOf(type);
            _types[type.TypeHandle.Value] = state = new(new object?[fields.Length]) { InitializedBy = fiber };
            fiber?.InitializerDepth += 1;
            try
            {
                initialize?.Invoke();
            }
            catch (Exception error)
            {
                state.Error = error;
            }
            fiber?.InitializerDepth -= 1;
            state.InitializedBy = null;
        }
        else if (fiber is not null && state.InitializedBy != fiber
            && !_types.Any(one => one.Value.InitializedBy == fiber))    // two initializers could deadlock
        {
            fiber.Process.WaitUntil(() => state.InitializedBy is null);
        }
        return state.Error is null
            ? state
            : throw new TypeInitializationException(type.FullName, state.Error);
    }

    private sealed class TypeState(object?[] boxes)
    {
        public object?[] Boxes => boxes;

        /// <summary>The fiber that is inside the static constructor.</summary>
        public Fiber? InitializedBy { get; set; }

        public Exception? Error { get; set; }
    }
}
