using System;
using System.Collections.Generic;
using System.Reflection;
using Xunit;
using Xunit.Sdk;

namespace Testbed.Tests.Shared;

/// <summary>A test that takes minutes: it runs where TESTBED_LONG_TESTS is set.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class LongTheoryAttribute : TheoryAttribute
{
    public LongTheoryAttribute()
    {
        if (!IsWanted)
        {
            Skip = "takes some minutes; set TESTBED_LONG_TESTS=1 to run it";
        }
    }

    public static bool IsWanted { get; } =
        !string.IsNullOrEmpty(Environment.GetEnvironmentVariable("TESTBED_LONG_TESTS"));
}

/// <inheritdoc cref="LongTheoryAttribute"/>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class LongFactAttribute : FactAttribute
{
    public LongFactAttribute() => Skip = new LongTheoryAttribute().Skip;
}

/// <summary>A row of a theory that runs only with the long tests, while its other rows always run.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class LongDataAttribute : DataAttribute
{
    private readonly object?[] _values;

    public LongDataAttribute(params object?[] values) =>
        (_values, Skip) = (values, new LongTheoryAttribute().Skip);

    public override IEnumerable<object?[]> GetData(MethodInfo testMethod) => [_values];
}
