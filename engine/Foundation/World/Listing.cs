using System.Collections.Generic;

namespace Testbed.Foundation;

/// <summary>
/// The entries of a directory, as parallel lists. Names are in ordinal order, and directory names end with
/// '/'. Sizes are in bytes, and modification times in Unix milliseconds by the machine's clock. Both are 0
/// for a directory.
/// </summary>
public readonly record struct Listing(
    IoStatus Status,
    IReadOnlyList<string> Names,
    IReadOnlyList<long> Sizes,
    IReadOnlyList<long> ModifiedMs);
