using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>Receives the response to a <see cref="VersionsQuestion"/>.</summary>
internal interface IVersionsListener
{
    void OnVersions(ApiVersionsResponse response, short askedVersion);
}
