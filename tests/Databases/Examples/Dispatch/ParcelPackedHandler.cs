namespace Dispatch;

/// <summary>Wolverine calls this handler from its inbox, and puts the result into its outbox.</summary>
public static class ParcelPackedHandler
{
    private const int VanKilogramsMax = 30;

    public static Pickup Handle(ParcelPacked parcel) =>
        new(parcel.Id, parcel.Kilograms > VanKilogramsMax ? "truck" : "van");
}

public sealed record ParcelPacked(int Id, int Kilograms);

public sealed record Pickup(int ParcelId, string Vehicle);
