namespace Shipping;

/// <summary>Wolverine finds this handler by its name, and publishes the message that it returns.</summary>
public static class OrderPaidHandler
{
    private const int ItemsPerParcel = 10;

    public static Shipment Handle(OrderPaid order) =>
        new(order.OrderId, (order.Count + ItemsPerParcel - 1) / ItemsPerParcel);
}

public sealed record OrderPaid(int OrderId, int Count);

public sealed record Shipment(int OrderId, int Parcels);
