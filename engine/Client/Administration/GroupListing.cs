namespace Testbed.Client;

/// <summary>
/// A group in a ListGroups response. The protocol type is empty for groups that only store offsets. State and
/// type use Kafka's names. Brokers before 2.6 leave the state empty, and brokers before 4.0 the type.
/// </summary>
public sealed record GroupListing(string Id, string ProtocolType, string State, string Type);
