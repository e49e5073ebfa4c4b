namespace Testbed.Node.Controller;

/// <summary>The inclusive range of levels that a node supports for a feature.</summary>
public sealed record FeatureRange(string Name, short Lowest, short Highest);
