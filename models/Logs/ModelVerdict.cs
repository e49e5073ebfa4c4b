using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>The result of validating a batch. For a duplicate, it has the original's base offset.</summary>
public readonly record struct ModelVerdict(ModelVerdictKind Kind, Offset? Known = null);
