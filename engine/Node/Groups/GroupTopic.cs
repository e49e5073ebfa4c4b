using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>The topic metadata that groups need: name, id and partition count.</summary>
public sealed record GroupTopic(string Name, Uuid Id, int Partitions);
