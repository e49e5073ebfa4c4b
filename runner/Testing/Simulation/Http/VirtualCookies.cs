using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Net;
using System.Runtime.CompilerServices;

namespace Testbed.Testing.Simulation.Http;

/// <summary>Lets cookies expire in virtual time. A CookieContainer would read the real clock.</summary>
internal static class VirtualCookies
{
    private static readonly ConditionalWeakTable<Cookie, StrongBox<DateTimeOffset>> Ends = [];

    public static string Header(CookieContainer jar, Uri uri, TimeProvider time)
    {
        Expire(jar, time);
        return jar.GetCookieHeader(uri);
    }

    public static void Store(CookieContainer jar, Uri uri, IEnumerable<string> headers, TimeProvider time)
    {
        var culture = CultureInfo.InvariantCulture;
        foreach (var header in headers)
        {
            var parts = header.Split(';', StringSplitOptions.TrimEntries).ToList();
            var (age, date) = (Remove(parts, "max-age="), Remove(parts, "expires="));
            var end = int.TryParse(age, culture, out var seconds) ? time.GetUtcNow().AddSeconds(seconds)
                : DateTimeOffset.TryParse(date, culture, DateTimeStyles.AssumeUniversal, out var at) ? at
                : DateTimeOffset.MaxValue;
            var before = jar.GetAllCookies();
            try
            {
                jar.SetCookies(uri, string.Join("; ", parts));
            }
            catch (CookieException)
            {
                // .NET's handler ignores an invalid cookie too.
            }
            var after = jar.GetAllCookies();
            foreach (var added in after.Except<Cookie>(before, ReferenceEqualityComparer.Instance))
            {
                Ends.AddOrUpdate(added, new(end));
            }
        }
        Expire(jar, time);
    }

    private static void Expire(CookieContainer jar, TimeProvider time)
    {
        foreach (Cookie cookie in jar.GetAllCookies())
        {
            if (Ends.TryGetValue(cookie, out var end) && end.Value <= time.GetUtcNow())
            {
                cookie.Expires = DateTime.UnixEpoch;
            }
        }
    }

    /// <summary>Removes an attribute, and returns its value.</summary>
    private static string? Remove(List<string> parts, string prefix)
    {
        var found = parts.Skip(1).LastOrDefault(
            part => part.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
        return found is not null && parts.Remove(found) ? found[prefix.Length..] : null;
    }
}
