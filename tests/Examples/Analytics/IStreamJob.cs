using Streamiz.Kafka.Net;

namespace Analytics;

internal interface IStreamJob
{
    /// <summary>Adds the job's sources, operators and sinks.</summary>
    void Define(StreamBuilder builder);
}
