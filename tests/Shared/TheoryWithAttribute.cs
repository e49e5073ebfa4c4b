using System;
using Xunit;

namespace Testbed.Tests;

/// <summary>A theory that is skipped, with the reason, where one of its needs is not met.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class TheoryWithAttribute : TheoryAttribute
{
    public TheoryWithAttribute(Need needs) => Skip = Skipping.ReasonFor(needs);
}
