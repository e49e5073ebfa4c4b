namespace Testbed.Node.Logs;

/// <summary>The result of deleting the clean shutdown marker.</summary>
/// <param name="IsTaken">False on a disk error.</param>
/// <param name="BrokerEpoch">
/// The broker epoch in the marker; -1 if it had none, null if there was no marker.
/// </param>
internal readonly record struct TakenMarker(bool IsTaken, long? BrokerEpoch);
