using System;
using Xunit;

namespace Testbed.Tests;

/// <summary>A fact that is skipped, with the reason, where one of its needs is not met.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class FactWithAttribute : FactAttribute
{
    public FactWithAttribute(Need needs) => Skip = Skipping.ReasonFor(needs);
}
