using System;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>A fact that needs a database server. Without the server, it is skipped outside CI.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ServerFactAttribute : FactAttribute
{
    public ServerFactAttribute(Needs needs) => Skip = Skipping.ReasonFor(needs);
}
