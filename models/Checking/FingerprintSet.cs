using Testbed.Foundation;

namespace Testbed.Models.Checking;

/// <summary>
/// A hash set of state fingerprints, with open addressing and 16 bytes per slot. Ten million states take 256
/// MB, and 50% more while the table is being resized. The set cannot be enumerated.
/// </summary>
internal sealed class FingerprintSet
{
    private const int StartBits = 10;

    // The length is a power of two. An empty slot has the default value.
    private Fingerprint[] _slots = new Fingerprint[1 << StartBits];

    public int Count { get; private set; }

    /// <summary>Returns false if the set already contains the fingerprint.</summary>
    public bool Add(Fingerprint one)
    {
        Invariant.Assert(one != default);
        if (Count >= _slots.Length / 3 * 2)
        {
            Grow();
        }
        var slot = SlotOf(one);
        if (_slots[slot] == one)
        {
            return false;
        }
        _slots[slot] = one;
        Count++;
        return true;
    }

    private void Grow()
    {
        var old = _slots;
        _slots = new Fingerprint[old.Length * 2];
        foreach (var one in old)
        {
            if (one != default)
            {
                _slots[SlotOf(one)] = one;
            }
        }
    }

    /// <summary>Returns the slot that contains the fingerprint, or else the free slot to put it in.</summary>
    private int SlotOf(Fingerprint one)
    {
        var last = _slots.Length - 1;
        var slot = (int)(one.Low & (ulong)last);
        while (_slots[slot] != default && _slots[slot] != one)
        {
            slot = (slot + 1) & last;
        }
        return slot;
    }
}
