namespace Testbed.Foundation;

/// <summary>The status of an attempt to listen.</summary>
public enum ListenStatus
{
    Listening,
    AddressInUse,
    AddressUnavailable,
    PermissionDenied,
}
