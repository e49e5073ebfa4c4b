namespace Testbed.Client;

/// <summary>A change to one quota. A null value removes the quota.</summary>
public readonly record struct QuotaChange(string Name, double? Value);
