namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>Captures the response to a request. The response is null while the request is pending.</summary>
internal sealed class Heard<T>
    where T : class
{
    public T? Answer { get; private set; }

    public void Hear(T answer) => Answer = answer;
}
