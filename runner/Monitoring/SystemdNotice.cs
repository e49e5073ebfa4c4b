using System;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting.Systemd;

namespace Testbed.Runner.Monitoring;

/// <summary>Tells systemd that a unit with Type=notify is ready or stopping; see sd_notify(3).</summary>
internal sealed class SystemdNotice
{
    private readonly SystemdNotifier _notifier = new();

    /// <summary>Returns null unless systemd expects notices.</summary>
    public static SystemdNotice? Find() =>
        Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is null ? null : new SystemdNotice();

    public void Send(string state)
    {
        try
        {
            _notifier.Notify(new ServiceState(state));
        }
        catch (SocketException)
        {
            // The variable was inherited from a service manager that no longer listens.
        }
    }
}
