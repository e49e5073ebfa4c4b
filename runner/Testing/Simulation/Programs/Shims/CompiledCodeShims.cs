using System;
using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Reflection;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Keeps the code that libraries generate at each start, such as the accessors of EF Core. Only instructions
/// are kept. The objects that an expression refers to belong to its delegate, and so to one start.
/// </summary>
internal static class CompiledCodeShims
{
    private const int ShapesMax = 20_000;

    private static readonly ConcurrentDictionary<ExpressionShape, Func<object[], Delegate>> Factories = new();
    private static readonly ConcurrentDictionary<MethodBase, bool> Invoked = new();

    [Replaces(typeof(Expression<>))]
    public static TDelegate Compile<TDelegate>(Expression<TDelegate> self) =>
        (TDelegate)(object)Compile((LambdaExpression)self);

    [Replaces(typeof(LambdaExpression))]
    public static Delegate Compile(LambdaExpression self)
    {
        if (ConstantLifter.Lift(self) is not var (shape, factory, constants))
        {
            return self.Compile();
        }
        if (!Factories.TryGetValue(shape, out var create))
        {
            create = factory.Compile();
            if (Factories.Count < ShapesMax)
            {
                Factories.TryAdd(shape, create);
            }
        }
        return create(constants);
    }

    /// <summary>The runtime compiles a stub for reflection, and drops it with the method's object.</summary>
    [FiltersArgument("self", "System.Reflection.MethodBase|System.Reflection.ConstructorInfo::Invoke")]
    public static object? KeepStub(object? invoked)
    {
        if (invoked is MethodBase method && method.GetType().Assembly == typeof(object).Assembly
            && !Invoked.ContainsKey(method) && method is { ReflectedType.IsCollectible: false }
            && (method is ConstructorInfo || !method.IsCollectible))
        {
            Invoked.TryAdd(method, true);
        }
        return invoked;
    }
}
