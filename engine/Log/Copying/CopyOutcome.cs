using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The result of a file copy: the status of the source disk and of the target disk.</summary>
internal readonly record struct CopyOutcome(IoStatus Read, IoStatus Written)
{
    public bool IsOk => Read == IoStatus.Ok && Written == IoStatus.Ok;
}
