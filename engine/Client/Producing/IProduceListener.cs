namespace Testbed.Client;

/// <summary>Receives the results of produced records.</summary>
public interface IProduceListener
{
    /// <summary>
    /// Called once per record, never from within Send. The token is the one that was passed to Send.
    /// </summary>
    void OnProduced(long token, in ProduceResult result);
}
