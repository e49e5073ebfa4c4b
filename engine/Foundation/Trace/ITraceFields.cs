namespace Testbed.Foundation;

/// <summary>Receives the fields of a trace event in order to hash, print or count them.</summary>
public interface ITraceFields
{
    void Add(string name, long value);

    void Add(string name, string value);
}
