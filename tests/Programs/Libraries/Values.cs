using Ardalis.SmartEnum;
using CsvHelper;
using Humanizer;
using Mapster;
using MessagePack;
using Newtonsoft.Json;
using NodaTime;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace Libraries;

/// <summary>Libraries that convert values, mostly with code that they generate.</summary>
public static class Values
{
    public static string UseNewtonsoft() =>
        JsonConvert.DeserializeObject<Order>(JsonConvert.SerializeObject(Order.Tea))!.Item;

    public static string UseMessagePack() =>
        MessagePackSerializer.Deserialize<Order>(MessagePackSerializer.Serialize(Order.Tea)).Item;

    public static string UseProtobufNet() => ProtoBuf.Serializer.DeepClone(Order.Tea).Item;

    public static string UseYamlDotNet() => new DeserializerBuilder()
        .WithNamingConvention(CamelCaseNamingConvention.Instance).Build()
        .Deserialize<Order>("item: tea").Item;

    public static string UseCsvHelper()
    {
        using var reader = CsvReader.FromText("Item\ntea");
        return reader.Read() ? reader.Current["Item"].ToString() : "";
    }

    public static string UseMapster() => Order.Tea.Adapt<OrderView>().Item;

    public static string UseHumanizer() => DateTime.UtcNow.AddHours(-2).Humanize();

    public static TimeSpan UseNodaTime() => DateTime.UtcNow - SystemClock.Instance.GetCurrentInstant()
        .InZone(DateTimeZoneProviders.Tzdb["Europe/London"]).ToDateTimeUtc();

    public static string UseSmartEnum() => Drink.FromValue(1).Name;
}

public sealed class Drink(string name, int value) : SmartEnum<Drink>(name, value)
{
    public static readonly Drink Tea = new("tea", 1);
}
