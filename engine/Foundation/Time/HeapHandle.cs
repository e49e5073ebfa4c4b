namespace Testbed.Foundation;

/// <summary>
/// Identifies an item in an <see cref="EventHeap{T}"/>. After the item is removed, the handle matches
/// nothing.
/// </summary>
public readonly record struct HeapHandle(int Slot, int Version)
{
    public static HeapHandle None => default;

    public bool IsNone => Version == 0;
}
