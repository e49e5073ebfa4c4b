using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Stage;

/// <summary>Holds the objects of which a run has at most one, by type, and disposes them after it.</summary>
internal sealed class PartSet
{
    private readonly List<object> _parts = [];

    public void Add(object part) => _parts.Add(part);

    /// <summary>Returns a part that the run has added at its start.</summary>
    public T Get<T>() => _parts.OfType<T>().First();

    /// <summary>Returns a part that is created at its first use.</summary>
    public T Get<T>(Func<T> create)
        where T : class
    {
        if (_parts.OfType<T>().FirstOrDefault() is not { } part)
        {
            _parts.Add(part = create());
        }
        return part;
    }

    public void DisposeAll() => _parts.OfType<IDisposable>().ToList().ForEach(static part => part.Dispose());
}
