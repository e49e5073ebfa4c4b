namespace Testbed.Testing.Simulation.Accesses;

/// <summary>The effect of an instruction on memory that threads may share.</summary>
internal enum AccessKind
{
    /// <summary>Reads a field, an element or a property such as Count. It may overlap any call.</summary>
    Peek = 'p',

    /// <summary>Reads the content of a collection.</summary>
    Read = 'r',

    /// <summary>Writes a field, an element, or the state of a signal or a client.</summary>
    Set = 's',

    /// <summary>Stores under a key, which changes the structure only if the key is new.</summary>
    Put = 'k',

    /// <summary>Changes the structure of a collection.</summary>
    Change = 'c',

    /// <summary>Enters a lock. That is no use of the locked object's content.</summary>
    Lock = 'l',
}
