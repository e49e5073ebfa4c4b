namespace Testbed.Sim.Oracles;

/// <summary>The ids of the promises about share groups.</summary>
internal static class SharePromises
{
    public const string Lock = "share-lock";
    public const string Confirmed = "share-confirmed";
    public const string Count = "share-count";
    public const string Window = "share-window";
    public const string Isolation = "share-isolation";
    public const string End = "share-end";
    public const string DeadLetter = "share-dead-letter";
    public const string State = "share-state";
    public const string Member = "share-member";
    public const string Response = "share-response";
}
