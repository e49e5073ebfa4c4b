namespace Testbed.Foundation;

/// <summary>How a file is opened.</summary>
public enum OpenMode
{
    /// <summary>The file must exist.</summary>
    Existing,

    /// <summary>Creates an empty file if none exists.</summary>
    OpenOrCreate,

    /// <summary>Creates an empty file, discarding any existing contents.</summary>
    CreateEmpty,
}
