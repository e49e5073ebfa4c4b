namespace Testbed.Wire;

/// <summary>The static members of a generated metadata record class.</summary>
public interface IMetadataRecord<TSelf> : IMetadataRecord, IMessage<TSelf>
    where TSelf : IMetadataRecord<TSelf>
{
    static new abstract short RecordType { get; }
}
