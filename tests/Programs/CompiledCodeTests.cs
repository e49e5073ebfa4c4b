using System;
using System.Collections.Generic;
using System.Linq;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text;
using Testbed.Testing.Simulation.Programs;
using Xunit;

namespace Testbed.Tests.Programs;

/// <summary>Lambdas of one shape share their code, but never their objects or their meaning.</summary>
public sealed class CompiledCodeTests
{
    [Fact]
    public void Equal_shapes_share_their_code_and_keep_their_own_objects()
    {
        List<int> first = [], second = [];

        var (addToFirst, addToSecond) = (AddTo(first), AddTo(second));
        addToFirst(1);
        addToSecond(2);

        Assert.Same(addToFirst.Method, addToSecond.Method);
        Assert.Equal([[1], [2]], [first, second]);

        static Action<int> AddTo(List<int> list) =>
            CompiledCodeShims.Compile<Action<int>>(one => list.Add(one));
    }

    [Fact]
    public void Similar_lambdas_keep_their_results()
    {
        Expression<Func<int, int, object?>>[] lambdas =
        [
            (a, b) => a - b, (a, b) => b - a, (a, b) => a - a, (a, b) => a + b,
            (a, b) => a / 0.0, (a, b) => a / -0.0,
            (a, b) => Math.Min(a, b), (a, b) => Math.Max(a, b),
            (a, b) => (object)a is int, (a, b) => (object)a is long,
            (a, b) => string.Concat(null, "x"), (a, b) => string.Concat("y", null),
            (a, b) =>
                new StringBuilder { Length = a }.Length, (a, b) => new StringBuilder { Capacity = a }.Length,
            (a, b) => Enumerable.Range(0, a).Sum(one => one), (a, b) => Enumerable.Range(0, a).Sum(one => b),
            (a, b) => Enumerable.Range(0, 2).AsQueryable().Where(one => one > 1).Expression.ToString(),
        ];

        Assert.All(lambdas, one => Assert.Equal(one.Compile()(7, 3), CompiledCodeShims.Compile(one)(7, 3)));
    }

    [Fact]
    public void The_cache_keeps_no_object_of_a_start()
    {
        var state = CompileAndForget();

        GC.Collect();

        Assert.False(state.IsAlive);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference CompileAndForget()
    {
        var state = new StringBuilder();
        return new WeakReference(CompiledCodeShims.Compile<Func<StringBuilder>>(() => state.Clear())());
    }
}
