using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Registry;

/// <summary>Trace event: some fetched records of the registry's topic are malformed or overruled.</summary>
internal readonly record struct RegistryRecordSkipped(long Offset, string Problem, int Count) : ITraceEvent
{
    public string Name => "registry-record-skipped";

    public void Describe(ITraceFields fields) => fields.Add("offset", Offset);
}

/// <summary>Trace event: the schema registry has responded to a request.</summary>
internal readonly record struct RegistryResponded(string Method, string Target, int Status) : ITraceEvent
{
    public string Name => "registry-responded";

    public void Describe(ITraceFields fields)
    {
        fields.Add("method", Method);
        fields.Add("target", Target);
        fields.Add("status", Status);
    }
}

/// <summary>Trace event: the registry tries to append a request's records at an offset.</summary>
internal readonly record struct RegistryAppending(
    RegistryRequest Request, long Offset, IReadOnlyList<RegistryRecord> Records) : ITraceEvent
{
    public string Name => "registry-appending";

    public void Describe(ITraceFields fields)
    {
        fields.Add("target", Request.Target);
        fields.Add("offset", Offset);
    }
}

/// <summary>Trace event: the registry begins to read its topic from the start up to this end.</summary>
internal readonly record struct RegistryLoading(long End) : ITraceEvent
{
    public string Name => "registry-loading";

    public void Describe(ITraceFields fields) => fields.Add("end", End);
}

/// <summary>Trace event: the registry has caught up with its topic, unless there is a problem.</summary>
internal readonly record struct RegistryRead(RegistryView View, string? Problem) : ITraceEvent
{
    public string Name => "registry-read";

    public void Describe(ITraceFields fields)
    {
        fields.Add("end", View.End);
        fields.Add("problem", Problem ?? "none");
    }
}
