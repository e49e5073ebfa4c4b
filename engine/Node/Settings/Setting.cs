using System;

namespace Testbed.Node.Settings;

/// <summary>
/// All declared settings by subject, as in <c>values.Get(Setting.Replica.FetchMinBytes)</c>. Validation,
/// DescribeConfigs and the reference page follow from the declarations.
/// </summary>
internal static class Setting
{
    static Setting()
    {
        var list = new SettingList(areAllDynamic: false);
        Log = new(list);
        Replica = new(list);
        Tier = new(list);
        Controller = new(list);
        Group = new(list);
        Transaction = new(list);
        Streams = new(list);
        Share = new(list);
        Ssl = new(list);
        Sasl = new(list);
        Network = new(list);
        Node = new(list);
        NodeTable = list.ToTable(
            IgnoredCoordinatorSettings.OfNodes,
            IgnoredServerSettings.OfNodes,
            IgnoredStorageSettings.OfNodes);

        list = new SettingList(areAllDynamic: true);
        Topic = new(list);
        TopicTable = list.ToTable();

        list = new SettingList(areAllDynamic: true);
        StreamsOverride = new(list);
        ShareOverride = new(list);
        GroupOverride = new(list);
        GroupTable = list.ToTable();

        list = new SettingList(areAllDynamic: true);
        ClientMetrics = new(list);
        ClientMetricsTable = list.ToTable();
    }

    public static LogDeclarations Log { get; }

    public static ReplicaDeclarations Replica { get; }

    public static TierDeclarations Tier { get; }

    public static ControllerDeclarations Controller { get; }

    public static GroupDeclarations Group { get; }

    public static TransactionDeclarations Transaction { get; }

    public static StreamsDeclarations Streams { get; }

    public static StreamsOverrideDeclarations StreamsOverride { get; }

    public static ShareDeclarations Share { get; }

    public static ShareOverrideDeclarations ShareOverride { get; }

    public static SslDeclarations Ssl { get; }

    public static SaslDeclarations Sasl { get; }

    public static NetworkDeclarations Network { get; }

    public static NodeDeclarations Node { get; }

    public static TopicDeclarations Topic { get; }

    public static GroupOverrideDeclarations GroupOverride { get; }

    public static ClientMetricsDeclarations ClientMetrics { get; }

    public static SettingTable NodeTable { get; }

    public static SettingTable TopicTable { get; }

    public static SettingTable GroupTable { get; }

    public static SettingTable ClientMetricsTable { get; }
}

/// <summary>A declared setting whose values have the type <typeparamref name="T"/>.</summary>
/// <param name="Definition">The name, default, range and text.</param>
/// <param name="Parse">Converts a validated value. Null is allowed only for strings and lists.</param>
internal sealed record Setting<T>(SettingDefinition Definition, Func<string?, T> Parse)
{
    public string Name => Definition.Name;

    public T Default => Parse(Definition.Default);
}
