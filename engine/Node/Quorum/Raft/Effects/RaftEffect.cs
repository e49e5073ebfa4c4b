namespace Testbed.Node.Quorum;

/// <summary>
/// A command that <see cref="RaftCore"/>, which does no I/O, gives to its host. The host executes effects in
/// order and starts each only after earlier ones are durable, so a vote is on disk before it is sent. Appends
/// are the exception; the host reports their flush later. A crash may occur between any two effects.
/// </summary>
public abstract record RaftEffect;
