using System;
using System.Security.Cryptography;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Libraries draw ids and pauses from here too. In a simulation they are not secret.</summary>
[Replaces(typeof(RandomNumberGenerator))]
internal static class SecureRandomShims
{
    public static void Fill(Span<byte> data, string site) => Of(site).NextBytes(data);

    public static byte[] GetBytes(int count, string site)
    {
        var data = new byte[count];
        Fill(data, site);
        return data;
    }

    public static int GetInt32(int end, string site) => Of(site).Next(end);

    public static int GetInt32(int first, int end, string site) => Of(site).Next(first, end);

    public static string GetString(ReadOnlySpan<char> choices, int length, string site) =>
        Of(site).GetString(choices, length);

    public static string GetHexString(int length, bool isLower, string site) =>
        Of(site).GetHexString(length, isLower);

    public static void GetHexString(Span<char> text, bool isLower, string site) =>
        Of(site).GetHexString(text, isLower);

    public static T[] GetItems<T>(ReadOnlySpan<T> choices, int length, string site) =>
        Of(site).GetItems(choices, length);

    public static void GetItems<T>(ReadOnlySpan<T> choices, Span<T> items, string site) =>
        Of(site).GetItems(choices, items);

    public static void Shuffle<T>(Span<T> items, string site) => Of(site).Shuffle(items);

    [FiltersArgument("self", "System.Security.Cryptography.RandomNumberGenerator::GetBytes|GetNonZeroBytes")]
    public static RandomNumberGenerator Seeded(RandomNumberGenerator given, string site) =>
        given.GetType().Assembly == typeof(RandomNumberGenerator).Assembly ? new Generator(Of(site)) : given;

    private static Random Of(string site) => ProgramProcess.Current.RandomOf(site);

    private sealed class Generator(Random random) : RandomNumberGenerator
    {
        public override void GetBytes(byte[] data) => random.NextBytes(data);

        public override void GetNonZeroBytes(byte[] data) =>
            Array.ConvertAll(data, _ => (byte)random.Next(1, 256)).CopyTo(data, 0);
    }
}
