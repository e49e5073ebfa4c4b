namespace Testbed.Operations.Records;

/// <summary>The limits of `testbed produce`. They do not depend on the size of the input.</summary>
internal static class ProduceLimits
{
    /// <summary>The maximum size of a record. The broker applies its own limit as well.</summary>
    public const int RecordBytesMax = 1024 * 1024 * 1024;

    /// <summary>The maximum size of a Produce request that combines several partitions.</summary>
    public const int RequestBytesMax = 16 * 1024 * 1024;

    /// <summary>The time that a record waits for its batch to fill (linger.ms).</summary>
    public const long LingerMs = 5;

    /// <summary>The time after which an unacknowledged record fails (delivery.timeout.ms).</summary>
    public const long DeliveryTimeoutMs = 30_000;

    /// <summary>The time that an interrupted command waits for a pending read of standard input.</summary>
    public const int LastReadMs = 100;

    /// <summary>The number of failures that are printed. Further failures are only counted.</summary>
    public const int PrintedFailuresMax = 10;
}
