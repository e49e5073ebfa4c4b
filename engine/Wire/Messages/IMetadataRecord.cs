namespace Testbed.Wire;

/// <summary>A record of the metadata log.</summary>
public interface IMetadataRecord : IMessage
{
    /// <summary>The type id that precedes the serialized record.</summary>
    short RecordType { get; }
}
