namespace Testbed.Wire.Generator.Schema;

/// <summary>
/// The kind of a message. It selects the interface of the generated class and the lookup table that lists it.
/// </summary>
internal enum MessageKind
{
    Request,
    Response,
    Header,
    Data,
    Metadata,
    GroupKey,
    GroupValue,
    TransactionKey,
    TransactionValue,
    ShareKey,
    ShareValue,
}
