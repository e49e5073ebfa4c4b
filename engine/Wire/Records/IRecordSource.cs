namespace Testbed.Wire.Records;

/// <summary>
/// Reads the records of one batch in order. Used only as a generic constraint, so that the validator's loop
/// supports two readers without virtual calls.
/// </summary>
internal interface IRecordSource
{
    /// <summary>Records read so far; also the index of the next.</summary>
    int ReadCount { get; }

    /// <summary>The first parse error, or None. Bytes after the last record are an error.</summary>
    RecordFault Fault { get; }

    /// <summary>Returns false after the last record or on an error.</summary>
    bool TryRead(out RecordView record);
}
