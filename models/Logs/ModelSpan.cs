using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>A range of offsets in one leader epoch. <paramref name="End"/> is exclusive.</summary>
public readonly record struct ModelSpan(Offset Base, Offset End, LeaderEpoch Epoch);
