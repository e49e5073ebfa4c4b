namespace Testbed.Runner;

/// <summary>Selects the kinds of lines that --describe prints. It does not affect JSON output.</summary>
public enum TopicLines
{
    All,
    TopicsOnly,
    PartitionsOnly,
}
