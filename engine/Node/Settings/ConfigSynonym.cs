namespace Testbed.Node.Settings;

/// <summary>A setting's value at one source. Synonyms are listed in order of precedence.</summary>
public sealed record ConfigSynonym(string Name, string? Value, ConfigSource Source);
