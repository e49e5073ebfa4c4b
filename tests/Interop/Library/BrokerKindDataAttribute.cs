using System;
using System.Collections.Generic;
using System.Reflection;
using Testbed.Tests.Shared;
using Xunit.Sdk;

namespace Testbed.Tests.Interop;

/// <summary>A kind of brokers as a test's argument. Apache Kafka runs only with the long tests.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class BrokerKindDataAttribute : DataAttribute
{
    private readonly BrokerKind _kind;

    public BrokerKindDataAttribute(BrokerKind kind)
    {
        _kind = kind;
        Skip = kind == BrokerKind.Testbed ? null
            : LongTheoryAttribute.IsWanted ? Clients.SkipReason([Clients.JavaTools])
            : new LongTheoryAttribute().Skip;
    }

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[_kind]];
}
