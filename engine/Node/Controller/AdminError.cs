using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Controller;

/// <summary>The error code and message with which an admin operation is rejected.</summary>
public sealed record AdminError
{
    /// <summary>
    /// Truncates the message to <see cref="Limits.ErrorMessageMaxLength"/>, because it may quote client
    /// input.
    /// </summary>
    public AdminError(ErrorCode code, string message)
    {
        Code = code;
        Message = ErrorText.Short(message);
    }

    public ErrorCode Code { get; }

    /// <summary>Tells the client what is wrong and how to fix it.</summary>
    public string Message { get; }
}
