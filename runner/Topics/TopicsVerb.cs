namespace Testbed.Runner;

/// <summary>The action that `testbed topics` performs.</summary>
internal enum TopicsVerb
{
    Create,
    List,
    Describe,
    Delete,
    Alter,
}
