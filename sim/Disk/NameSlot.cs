namespace Testbed.Sim;

/// <summary>The new value of a directory entry. A null <paramref name="Node"/> removes the entry.</summary>
internal readonly record struct NameSlot(DirectoryNode Directory, string Name, DiskNode? Node)
{
    public (long DirectoryId, string Name) Key => (Directory.Id, Directory.KeyOf(Name));

    public void PutInto(System.Collections.Generic.SortedDictionary<string, DiskNode> names)
    {
        if (Node is null)
        {
            names.Remove(Name);
        }
        else
        {
            names[Name] = Node;
        }
    }
}
