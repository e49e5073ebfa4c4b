using System;

namespace Testbed.Testing;

/// <summary>Thrown if a <c>TestCluster</c> cannot do what the test asked for.</summary>
public sealed class TestClusterException : Exception
{
    public TestClusterException(string message)
        : base(message)
    {
    }

    internal TestClusterException(string message, Exception cause)
        : base(message, cause)
    {
    }
}
