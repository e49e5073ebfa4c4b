namespace Testbed.Log;

/// <summary>How <see cref="TailExaminer"/> classifies the bytes after a log's last valid batch.</summary>
internal enum TailVerdict
{
    /// <summary>A crash during a write can explain the bytes.</summary>
    Torn,

    /// <summary>No crash can explain the bytes, so stored data was corrupted.</summary>
    Damaged,

    /// <summary>A read failed.</summary>
    Unreadable,
}
