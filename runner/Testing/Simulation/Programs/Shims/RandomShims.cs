using System;
using System.IO;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Random numbers and ids that depend only on the seed.</summary>
[Replaces(typeof(Random))]
internal static class RandomShims
{
    public static Random get_Shared(string site) =>
        IsForStaticField(site) ? new Following(site) : ProgramProcess.Current.RandomOf(site);

    public static Random New(string site) =>
        IsForStaticField(site) ? new Following(site) : new Random(get_Shared(site).Next());

    [Replaces(typeof(Guid))]
    public static Guid NewGuid(string site) => Draw(site, version: 4, "");

    [Replaces(typeof(Guid))]
    public static Guid CreateVersion7(string site) => CreateVersion7(ProgramClock.Instance.GetUtcNow(), site);

    [Replaces(typeof(Guid))]
    public static Guid CreateVersion7(DateTimeOffset time, string site) =>
        Draw(site, version: 7, $"{time.ToUnixTimeMilliseconds():x12}");

    [Replaces(typeof(Path))]
    public static string GetRandomFileName(string site) =>
        get_Shared(site).GetString("abcdefghijklmnopqrstuvwxyz012345", 11).Insert(8, ".");

    private static Guid Draw(string site, int version, string prefix)
    {
        var digits = prefix + get_Shared(site).GetHexString(32 - prefix.Length);
        return Guid.Parse($"{digits[..12]}{version}{digits[13..16]}8{digits[17..]}");
    }

    private static bool IsForStaticField(string site) => site.Contains(".cctor ", StringComparison.Ordinal);

    /// <summary>
    /// The static fields of tests and mocking libraries outlive a run, so this has no state.
    /// </summary>
    private sealed class Following(string site) : Random
    {
        public override int Next() => Next(int.MaxValue);

        public override int Next(int minValue, int maxValue) => (int)NextInt64(minValue, maxValue);

        public override void NextBytes(byte[] buffer) => NextBytes(buffer.AsSpan());

        protected override double Sample() => ProgramProcess.Current.RandomOf(site).NextDouble();
    }
}
