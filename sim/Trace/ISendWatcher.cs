namespace Testbed.Sim;

/// <summary>Observes the bytes that nodes send straight from files, as with sendfile.</summary>
public interface ISendWatcher
{
    /// <summary>Called for each byte range when it is sent.</summary>
    void OnSent(World world, SimDisk disk, in FileSend send);
}
