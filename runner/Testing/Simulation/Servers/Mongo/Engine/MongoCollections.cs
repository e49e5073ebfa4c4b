using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Knows the collections of a run. Asks the server again only if they may have changed.</summary>
internal sealed class MongoCollections(RealMongo real)
{
    private const string TimeSeries = "timeseries";

    private List<(MongoPlace Place, string Type)>? _listed;
    private bool _mayHaveTimeSeries;

    private List<(MongoPlace Place, string Type)> Listed => _listed ??=
    [
        .. from database in real.Databases.Order(StringComparer.Ordinal)
           let reply = real.Send(database, new() { ["listCollections"] = 1, ["nameOnly"] = true })
           from entry in MongoReplies.BatchOf(reply)
           select (new MongoPlace(database, entry.Text("name")), entry.Text("type")),
    ];

    public List<MongoPlace> All() => Listed.ConvertAll(static one => one.Place);

    public bool IsTimeSeries(MongoPlace place) => _mayHaveTimeSeries && Listed.Contains((place, TimeSeries));

    /// <summary>Called after each commit, and after each change outside a transaction.</summary>
    public void OnCommitted(MongoCommand command)
    {
        _mayHaveTimeSeries |= (command.OutputStage?.Document("$out") ?? command.Body).Has(TimeSeries);
        if (command.Kind != MongoCommandKind.Write || !command.Places.All(IsListed))
        {
            _listed = null;
        }
    }

    private bool IsListed(MongoPlace place) => _listed?.Exists(one => one.Place == place) == true;
}
