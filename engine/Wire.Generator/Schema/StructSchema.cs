using System.Collections.Generic;

namespace Testbed.Wire.Generator.Schema;

/// <summary>
/// A message or one of its structs. Untagged fields are encoded in list order, and tagged fields by tag
/// number.
/// </summary>
internal sealed class StructSchema(string name, string className, VersionRange versions)
{
    /// <summary>Name in the schema.</summary>
    public string Name { get; } = name;

    /// <summary>Name of the class that is generated.</summary>
    public string ClassName { get; } = className;

    /// <summary>The message versions in which the struct can occur.</summary>
    public VersionRange Versions { get; } = versions;

    public List<FieldSchema> Fields { get; } = [];

    /// <summary>
    /// True if a non-array field has this type, so that the class needs an IsAtDefault method.
    /// </summary>
    public bool IsCompared { get; private set; }

    /// <summary>False while the fields are being parsed, which prevents recursive structs.</summary>
    public bool IsComplete { get; set; }

    public void Compare()
    {
        IsCompared = true;
        foreach (var field in Fields)
        {
            if (!field.IsArray)
            {
                field.Struct?.Compare();
            }
        }
    }
}
