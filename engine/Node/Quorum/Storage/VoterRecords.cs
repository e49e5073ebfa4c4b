using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Quorum;

/// <summary>Converts between a voter set and a VotersRecord (KIP-853).</summary>
internal static class VoterRecords
{
    public static VoterSet Read(VotersRecord record) => VoterSet.Of(record.Voters.Select(static voter =>
        new Voter(new ReplicaKey(new NodeId(voter.VoterId), voter.VoterDirectoryId))
        {
            Endpoints = voter.Endpoints.ConvertAll(static endpoint =>
                new VoterEndpoint(endpoint.Name, new NetworkAddress(endpoint.Host, endpoint.Port))),
            KRaftVersionLowest = voter.KRaftVersionFeature.MinSupportedVersion,
            KRaftVersionHighest = voter.KRaftVersionFeature.MaxSupportedVersion,
        }));

    public static VotersRecord Write(VoterSet voters)
    {
        var record = new VotersRecord();
        foreach (var voter in voters.Voters)
        {
            var written = new VotersRecordVoter
            {
                VoterId = voter.Key.Node.Value,
                VoterDirectoryId = voter.Key.Directory,
                KRaftVersionFeature = new VotersRecordKRaftVersionFeature
                {
                    MinSupportedVersion = voter.KRaftVersionLowest,
                    MaxSupportedVersion = voter.KRaftVersionHighest,
                },
            };
            foreach (var (name, address) in voter.Endpoints)
            {
                written.Endpoints.Add(new VotersRecordEndpoint
                {
                    Name = name,
                    Host = address.Host,
                    Port = (ushort)address.Port,
                });
            }
            record.Voters.Add(written);
        }
        return record;
    }
}
