using System;
using System.Globalization;
using Testbed.Wire;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>
/// Counts the mutated frames of a test, and checks that an unknown peer gets only the responses of a login.
/// It prints the node's memory after each tenth of the frames.
/// </summary>
/// <param name="usual">The number of frames to send, unless MUTATED_FRAMES sets it.</param>
/// <param name="output">Receives the progress.</param>
/// <param name="memoryBytes">Measures the node's memory.</param>
internal sealed class FrameTally(long usual, ITestOutputHelper output, Func<long> memoryBytes)
{
    private readonly long _wanted = Environment.GetEnvironmentVariable("MUTATED_FRAMES") is { } text
        ? long.Parse(text, CultureInfo.InvariantCulture)
        : usual;

    private long _sent;
    private long _beforeLogin;
    private long _answered;

    public bool IsComplete => _sent >= _wanted;

    /// <summary>Returns <paramref name="isAnswered"/>.</summary>
    public bool Add(byte[] frame, bool isLoggedIn, bool isAnswered)
    {
        if (isAnswered && !isLoggedIn && !IsOfLogin(frame))
        {
            Assert.Fail($"an unknown peer got a response to {Convert.ToHexString(frame)}");
        }
        _beforeLogin += isLoggedIn ? 0 : 1;
        _answered += isAnswered ? 1 : 0;
        if (++_sent % Math.Max(1, _wanted / 10) == 0)
        {
            output.WriteLine(
                $"{_sent} frames, {_beforeLogin} before a login, {_answered} responses, "
                    + $"{memoryBytes() >> 20} MiB");
        }
        return isAnswered;
    }

    /// <summary>A node that closes every connection would otherwise pass.</summary>
    public void AssertManyAnswered() => Assert.InRange(_answered, _wanted / 4, _sent);

    private static bool IsOfLogin(byte[] frame) => frame is [_, _, _, _, 0, var key, ..]
        && (ApiKey)key is ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate;
}
