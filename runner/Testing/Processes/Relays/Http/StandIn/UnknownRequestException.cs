using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// The stand-in cannot tell what the real server would answer. A guess could hide a bug of the service or
/// cause one, so the test ends without a verdict.
/// </summary>
/// <param name="what">Such as "the query match".</param>
internal sealed class UnknownRequestException(string what = "that operation") : Exception(what)
{
    /// <param name="kind">Such as "parameter".</param>
    /// <param name="unknown">The names of that kind which the request has, and the stand-in lacks.</param>
    public static void ThrowIfAny(string kind, IEnumerable<string> unknown)
    {
        if (unknown.FirstOrDefault() is { } name)
        {
            throw new UnknownRequestException($"the {kind} {name}");
        }
    }
}
