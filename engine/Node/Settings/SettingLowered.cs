using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>Trace event: the memory or another setting makes the node use a lower value.</summary>
internal readonly record struct SettingLowered(string Setting, long Value, string Reason) : ITraceEvent
{
    public string Name => "setting-lowered";

    public void Describe(ITraceFields fields)
    {
        fields.Add("setting", Setting);
        fields.Add("value", Value);
    }
}
