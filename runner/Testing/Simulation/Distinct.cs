using System.Collections;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;

namespace Testbed.Testing.Simulation;

/// <summary>
/// An input of a test: one or more values, of which none is null and no two are equal. A loss or a duplicate
/// therefore always shows. Shrinking removes values, and never changes one.
/// </summary>
/// <typeparam name="T">
/// Values of int and long count from 1, and strings are "value-1", "value-2" and so on, unless the test has
/// its own generator for them. FsCheck generates other types. If a type such as Order has a property Id or
/// OrderId, that property is distinct too.
/// </typeparam>
[SuppressMessage("Naming", "CA1710", Justification = "It is named like FsCheck's input types.")]
public sealed class Distinct<T> : IReadOnlyList<T>
{
    private readonly T[] _values;

    internal Distinct(T[] values) => _values = values;

    public int Count => _values.Length;

    public T this[int index] => _values[index];

    public IEnumerator<T> GetEnumerator() => ((IEnumerable<T>)_values).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
