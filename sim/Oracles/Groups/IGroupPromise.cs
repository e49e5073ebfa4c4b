namespace Testbed.Sim.Oracles;

/// <summary>A check that is called whenever a coordinator has loaded or changed a group.</summary>
internal interface IGroupPromise
{
    /// <summary>The id in <see cref="PromiseCatalogue"/>.</summary>
    string Id { get; }

    /// <summary>Describes the violation, or returns null. The caller adds the group id.</summary>
    string? Judge(in GroupChange change);
}
