using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>Converts between broker registrations and metadata records.</summary>
internal static class BrokerRecords
{
    /// <summary>Applies a broker record to the image. Returns false for other record types.</summary>
    public static bool TryApply(MetadataImage image, IMetadataRecord record)
    {
        switch (record)
        {
            case RegisterBrokerRecord broker:
                image.Put(Read(broker));
                return true;
            case UnregisterBrokerRecord gone:
                image.Remove(BrokerOf(image, gone.BrokerId, gone.BrokerEpoch));
                return true;
            case BrokerRegistrationChangeRecord change:
                image.Put(Apply(BrokerOf(image, change.BrokerId, change.BrokerEpoch), change));
                return true;
            case FenceBrokerRecord fenced:
                image.Put(BrokerOf(image, fenced.Id, fenced.Epoch) with { IsFenced = true });
                return true;
            case UnfenceBrokerRecord unfenced:
                image.Put(BrokerOf(image, unfenced.Id, unfenced.Epoch) with
                {
                    IsFenced = false, CopiedAtEpoch = -1,
                });
                return true;
            default:
                return false;
        }
    }

    public static RegisterBrokerRecord Write(BrokerImage broker) => new()
    {
        BrokerId = broker.Id.Value,
        BrokerEpoch = broker.Epoch,
        IncarnationId = broker.IncarnationId,
        EndPoints =
        [
            .. broker.Endpoints.Select(static at => new RegisterBrokerRecordBrokerEndpoint
            {
                Name = at.ListenerName,
                Host = at.Address.Host,
                Port = (ushort)at.Address.Port,
                SecurityProtocol = at.SecurityProtocol,
            }),
        ],
        Features =
        [
            .. broker.SupportedFeatures.Select(static feature => new RegisterBrokerRecordBrokerFeature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.Lowest,
                MaxSupportedVersion = feature.Highest,
            }),
        ],
        Rack = broker.Rack,
        Fenced = broker.IsFenced,
        InControlledShutdown = broker.IsShuttingDown,
        CopiedAtEpoch = broker.CopiedAtEpoch,
        LogDirs = [.. broker.Directories],
        CordonedLogDirs = broker.CordonedDirectories.Count == 0 ? null : [.. broker.CordonedDirectories],
    };

    private static BrokerImage BrokerOf(MetadataImage image, int id, long epoch)
    {
        var broker = image.Broker(new NodeId(id));
        Invariant.Assert(broker is not null);
        Invariant.Assert(broker.Epoch == epoch);
        return broker;
    }

    private static BrokerImage Read(RegisterBrokerRecord record) => new(
        new NodeId(record.BrokerId),
        record.BrokerEpoch,
        record.IncarnationId,
        [
            .. record.EndPoints.Select(static at =>
                new BrokerEndpoint(at.Name, new NetworkAddress(at.Host, at.Port))
                {
                    SecurityProtocol = at.SecurityProtocol,
                }),
        ],
        record.Rack,
        record.Fenced,
        record.EarlyLogDirs ?? record.LogDirs)
    {
        IsShuttingDown = record.InControlledShutdown,
        CopiedAtEpoch = record.CopiedAtEpoch,
        SupportedFeatures =
        [
            .. record.Features.Select(static feature =>
                new FeatureRange(feature.Name, feature.MinSupportedVersion, feature.MaxSupportedVersion)),
        ],
        CordonedDirectories = record.CordonedLogDirs ?? [],
    };

    private static BrokerImage Apply(BrokerImage before, BrokerRegistrationChangeRecord change) =>
        before with
        {
            IsFenced = change.Fenced == 0 ? before.IsFenced : change.Fenced > 0,
            CopiedAtEpoch = change.Fenced < 0 ? -1 : before.CopiedAtEpoch,
            IsShuttingDown = before.IsShuttingDown || change.InControlledShutdown > 0,
            Directories = change.EarlyLogDirs
                ?? (change.LogDirs.Count == 0 ? before.Directories : change.LogDirs),
            CordonedDirectories = change.CordonedLogDirs ?? before.CordonedDirectories,
        };
}
