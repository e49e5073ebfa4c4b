namespace Testbed.Runner;

/// <summary>The action that `testbed groups` performs.</summary>
internal enum GroupsVerb
{
    List,
    Describe,
    ResetOffsets,
    DeleteOffsets,
    Delete,
}
