using Testbed.Wire;

namespace Testbed.Node.Requests.Groups;

/// <summary>
/// Lets a callback respond to a request later. The response is dropped if the connection has closed or a
/// response was already sent.
/// </summary>
internal sealed class LaterAnswer : IAbandonable
{
    private readonly Exchange _exchange;
    private bool _isGiven;

    public LaterAnswer(Exchange exchange)
    {
        _exchange = exchange;
        exchange.WaitBy(this);
    }

    public short Version => _exchange.Version;

    public void Respond(IResponse response)
    {
        if (!_isGiven)
        {
            _isGiven = true;
            _exchange.Respond(response);
        }
    }

    public void OnAbandoned()
    {
        if (!_isGiven)
        {
            _isGiven = true;
            _exchange.RespondNothing();
        }
    }
}
