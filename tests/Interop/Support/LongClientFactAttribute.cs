using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>A <see cref="ClientFactAttribute"/> that runs only with TESTBED_LONG_TESTS=1.</summary>
internal sealed class LongClientFactAttribute : FactAttribute
{
    public LongClientFactAttribute(params string[] clients) =>
        Skip = new LongTheoryAttribute().Skip ?? Clients.SkipReason(clients);
}
