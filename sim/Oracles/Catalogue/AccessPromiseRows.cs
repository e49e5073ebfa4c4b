using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about logins, ACLs and quotas.</summary>
internal static class AccessPromiseRows
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "A1",
            "A broker accepts exactly the valid passwords, and serves no request outside a session.",
            "LoginsAreChecked"),
        PromiseRow.Oracle(
            "A2",
            "A broker allows or denies an operation only as the committed ACLs that it has say.",
            "AclsDecide"),
        PromiseRow.Oracle(
            "Q1",
            "A client gets no more than its quota, and one without a quota is never slowed down.",
            "QuotasHold"),
        PromiseRow.Oracle(
            "Q2",
            "Replication and controllers are not slowed down by the quotas of clients.",
            "NodesAreNotThrottled"),
        PromiseRow.Oracle("Q3", "Quotas affect only timing.", "ThrottlingOnlyDelays"),
    ];
}
