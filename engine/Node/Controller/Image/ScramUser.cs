using System;

namespace Testbed.Node.Controller;

/// <summary>The key of a SCRAM credential: the user name and Kafka's mechanism id.</summary>
public readonly record struct ScramUser(string Name, sbyte Mechanism) : IComparable<ScramUser>
{
    public int CompareTo(ScramUser other) =>
        Name == other.Name
            ? Mechanism.CompareTo(other.Mechanism)
            : string.CompareOrdinal(Name, other.Name);

    public static bool operator <(ScramUser left, ScramUser right) => left.CompareTo(right) < 0;
    public static bool operator >(ScramUser left, ScramUser right) => left.CompareTo(right) > 0;
    public static bool operator <=(ScramUser left, ScramUser right) => left.CompareTo(right) <= 0;
    public static bool operator >=(ScramUser left, ScramUser right) => left.CompareTo(right) >= 0;
}
