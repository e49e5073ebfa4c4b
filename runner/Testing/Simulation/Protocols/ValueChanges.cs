using System;
using System.Collections;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>
/// Sums up how a message or a stored value differs from the one before it: which numbers have risen or
/// fallen, and which lists have grown or shrunk. So the search notices a truncated log, or a request with an
/// old ballot, without knowing the protocol.
/// </summary>
internal static class ValueChanges
{
    private const int DepthMax = 2;
    private const int Base = 7;    // above each result for a single value

    /// <summary>Returns a number that is equal for changes of the same kind.</summary>
    public static int Of(object? before, object? after, int depth = 0)
    {
        if (before is null || after is null || before.GetType() != after.GetType())
        {
            return after is null ? 1 : 2;
        }
        switch (after)
        {
            case string or Guid:
                return after.Equals(before) ? 3 : 4;
            case bool truth:
                return truth ? 3 : 4;
            case ICollection items:
                return 4 + Math.Sign(items.Count - ((ICollection)before).Count);
            case IComparable number when after is IFormattable:
                return 4 + Math.Sign(number.CompareTo(before));
            case IEnumerable:
                return 0;
            default:
                var sum = 0;
                foreach (var field in depth < DepthMax ? ValueCopies.FieldsOf(after.GetType()) : [])
                {
                    var change = Of(field.GetValue(before), field.GetValue(after), depth + 1);
                    sum = unchecked((sum * Base) + change);
                }
                return sum;
        }
    }
}
