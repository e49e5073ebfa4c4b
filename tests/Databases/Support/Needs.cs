using System;

namespace Testbed.Tests.Databases;

/// <summary>The conditions without which a test is skipped.</summary>
[Flags]
internal enum Needs
{
    Postgres = 1,
    Redis = 2,

    /// <summary>The test takes minutes, and runs only with TESTBED_LONG_TESTS=1.</summary>
    LongTests = 4,
}
