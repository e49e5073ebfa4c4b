namespace Testbed.Wire.Records;

/// <summary>Classifies the start of a buffer that should contain record batches.</summary>
public enum BatchFraming
{
    /// <summary>A complete batch of format 2. Its CRC and records have not been checked.</summary>
    Whole = 0,

    /// <summary>An incomplete batch, or an empty buffer.</summary>
    Partial,

    /// <summary>The batch length is below the minimum.</summary>
    LengthTooSmall,

    /// <summary>A complete message of format 0 or 1. These formats are not supported.</summary>
    Legacy,

    /// <summary>The magic byte is above 2.</summary>
    MagicUnknown,
}
