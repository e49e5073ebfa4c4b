using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>Applies records to the tables that hold the newest value of each key.</summary>
internal static class RecordRows
{
    /// <summary>A null value removes the key, as a tombstone does.</summary>
    public static void Put<TKey, TValue>(this IDictionary<TKey, TValue> rows, TKey key, TValue? value)
        where TValue : class
    {
        if (value is null)
        {
            rows.Remove(key);
        }
        else
        {
            rows[key] = value;
        }
    }
}
