using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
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
    private const long LongRunFrames = 1_000_000;
    private const long SlackMebibytes = 8;

    private readonly long _wanted = Environment.GetEnvironmentVariable("MUTATED_FRAMES") is { } text
        ? long.Parse(text, CultureInfo.InvariantCulture)
        : usual;

    private readonly List<long> _mebibytes = [];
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
            _mebibytes.Add(memoryBytes() >> 20);
            output.WriteLine(
                $"{_sent} frames, {_beforeLogin} before a login, {_answered} responses, "
                    + $"{_mebibytes[^1]} MiB");
        }
        return isAnswered;
    }

    /// <summary>A node that closes every connection would otherwise pass.</summary>
    public void AssertManyAnswered() => Assert.InRange(_answered, _wanted / 4, _sent);

    /// <summary>
    /// Checks the memory of a long run against its first fifth. A short run is still warming up, and shares
    /// its process with other tests.
    /// </summary>
    public void AssertSteadyMemory()
    {
        if (_wanted >= LongRunFrames)
        {
            Assert.InRange(_mebibytes.Max(), 0, _mebibytes[1] + SlackMebibytes);
        }
    }

    private static bool IsOfLogin(byte[] frame) => frame is [_, _, _, _, 0, var key, ..]
        && (ApiKey)key is ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate;
}
