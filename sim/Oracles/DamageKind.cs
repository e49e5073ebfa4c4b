namespace Testbed.Sim.Oracles;

/// <summary>The most data that a damaged disk may have lost.</summary>
public enum DamageKind
{
    /// <summary>Any data may be lost, even synced data.</summary>
    Anything,

    /// <summary>One bit was flipped.</summary>
    OneBit,

    /// <summary>Unsynced data may be lost in a situation where it should have survived.</summary>
    Unsynced,
}
