namespace Testbed.Foundation;

/// <summary>
/// The result of a disk operation. <paramref name="Count"/> is the number of bytes read, which is less than
/// requested only at the end of the file. The count is 0 for all other operations, including writes.
/// </summary>
public readonly record struct IoResult(IoStatus Status, int Count = 0)
{
    public bool IsOk => Status == IoStatus.Ok;
}
