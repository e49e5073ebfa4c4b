using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.Threading;

namespace Testbed.Testing.Simulation.Accesses;

/// <summary>
/// An instruction of a program that uses memory which threads may share. Rewritten code names it by a string
/// literal; see <see cref="TextOf"/>.
/// </summary>
internal sealed class AccessSite
{
    private const int LockMember = 1;

    private static readonly ConcurrentDictionary<string, AccessSite> ByLiteral =
        new(ReferenceEqualityComparer.Instance);

    private static readonly ConcurrentDictionary<string, AccessSite> ByText = new();
    private static int _count;

    private AccessSite(string text)
    {
        var parts = text.Split('\n');
        Kind = (AccessKind)parts[0][0];
        IsOwn = parts[0][1] == '+';
        Id = parts[0][2..];
        Member = Kind == AccessKind.Lock ? LockMember : int.Parse(parts[1], CultureInfo.InvariantCulture);
        (Deed, Method, Line, Assembly) = (parts[2], parts[3], parts[4], parts[5]);
        Index = Interlocked.Increment(ref _count);
    }

    /// <summary>Names the site in plans. It stays the same if other methods change.</summary>
    public string Id { get; }

    /// <summary>A small number for tables, which differs between processes.</summary>
    public int Index { get; }

    public AccessKind Kind { get; }

    /// <summary>True in a project of the user, and false in a package.</summary>
    public bool IsOwn { get; }

    /// <summary>Tells the fields and the lock of an object apart; 0 for its content.</summary>
    public int Member { get; }

    /// <summary>As "wrote _count".</summary>
    public string Deed { get; }

    /// <summary>As "Counter.Take".</summary>
    public string Method { get; }

    /// <summary>As "Counter.cs:17"; empty without symbols.</summary>
    public string Line { get; }

    public string Assembly { get; }

    public string Place => $"{Method} ({(Line is "" ? Assembly : Line)})";

    public bool Writes => Kind is not (AccessKind.Peek or AccessKind.Read);

    public static AccessSite Of(string literal) =>
        ByLiteral.GetOrAdd(literal, static text => ByText.GetOrAdd(text, static text => new(text)));

    public static string TextOf(AccessKind kind, int member, string deed, SitePlace place) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(char)kind}{(place.IsOwn ? '+' : '-')}{place.Id:x8}\n{member}\n{deed}\n"
            + $"{place.Method}\n{place.Line}\n{place.Assembly}");

    public override string ToString() => $"{Deed} in {Place}";
}

/// <summary>The position of an <see cref="AccessSite"/> in the code.</summary>
internal sealed record SitePlace(int Id, string Method, string Line, string Assembly, bool IsOwn);
