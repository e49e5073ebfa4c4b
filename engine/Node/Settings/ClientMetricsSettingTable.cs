namespace Testbed.Node.Settings;

/// <summary>The settings of a client metrics subscription (KIP-714).</summary>
public static class ClientMetricsSettingTable
{
    private const string Rows = """
        interval.ms int  dynamic 300000
        match       list dynamic ""
        metrics     list dynamic ""
        """;

    public static SettingTable Table { get; } = new(Rows);
}
