using System;
using System.Collections.Generic;
using System.Reflection;
using Testbed.Tests.Shared;
using Xunit.Sdk;

namespace Testbed.Tests.Interop;

/// <summary>
/// One row of the exchange: a writer and the compression it uses. Skipped where one of the clients is absent,
/// and where it says little new, but in long runs.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class ExchangeAttribute : DataAttribute
{
    private readonly ExchangeWriter _writer;
    private readonly string _codec;

    /// <param name="writer">The client that produces the records.</param>
    /// <param name="codec">How the batches are compressed.</param>
    /// <param name="isLong">Another client of its kind, or another codec, is enough in short runs.</param>
    public ExchangeAttribute(ExchangeWriter writer, string codec, bool isLong = false)
    {
        _writer = writer;
        _codec = codec;
        Skip = Clients.Find(ExchangeClients.ClientOf(writer)).SkipReason;
        if (isLong && !LongTheoryAttribute.IsWanted)
        {
            Skip ??= "others show much the same; set TESTBED_LONG_TESTS=1 to run it";
        }
    }

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[_writer, _codec]];
}
