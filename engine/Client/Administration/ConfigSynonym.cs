namespace Testbed.Client;

/// <summary>The value of a setting from one source, with the setting's name in that source.</summary>
public readonly record struct ConfigSynonym(string Name, string? Value, ConfigSource Source);
