namespace Testbed.Client;

/// <summary>A change to one setting. A null value deletes the override.</summary>
public readonly record struct ConfigChange(string Name, string? Value);
