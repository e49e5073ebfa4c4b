namespace Testbed.Foundation;

/// <summary>
/// The result of <see cref="INetwork.Listen"/>. <paramref name="Port"/> is the bound port, which matters if
/// port 0 was requested. It is 0 after a failure.
/// </summary>
public readonly record struct ListenResult(ListenStatus Status, int Port);
