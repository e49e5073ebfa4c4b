using System;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>A theory that needs a database server. Without the server, it is skipped outside CI.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ServerTheoryAttribute : TheoryAttribute
{
    public ServerTheoryAttribute(Needs needs) => Skip = Skipping.ReasonFor(needs);
}
