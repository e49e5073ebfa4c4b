using System;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>A client has used a part of Redis that the simulator cannot control.</summary>
/// <param name="feature">The command or option.</param>
/// <param name="advice">A sentence that gives the reason or the alternative.</param>
internal sealed class RedisRefusalException(string feature, string advice)
    : NotSupportedException($"used {feature} of Redis, which the simulator does not control. {advice}");
