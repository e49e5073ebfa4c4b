using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>Selects the errors that Kafka also expects in a response's top-level error code.</summary>
internal static class WholeError
{
    public static ErrorCode Of(ErrorCode error) =>
        error is ErrorCode.InconsistentClusterId or ErrorCode.InvalidRequest ? error : ErrorCode.None;
}
