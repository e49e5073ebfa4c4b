using System.Collections.Generic;

namespace Testbed.Node.Registry;

/// <summary>A valid schema. Each member may throw <see cref="InvalidSchemaException"/> at a limit.</summary>
internal interface IParsedSchema
{
    /// <summary>The text that is stored and served. Parsing it gives the same canonical text.</summary>
    string Canonical { get; }

    /// <summary>Replaces <see cref="Canonical"/> if a request asks for normalization.</summary>
    string Normalized { get; }

    /// <summary>
    /// Called for a lookup. All spellings of one schema give the same key. The key is never stored, so it may
    /// change between releases.
    /// </summary>
    string LookupKey(bool normalizes) => normalizes ? Normalized : Canonical;

    /// <summary>The key of a stored version, which a request's <see cref="LookupKey"/> must equal.</summary>
    string StoredKey(bool normalizes) => LookupKey(normalizes);

    /// <summary>
    /// Called before the schema becomes a new version. It throws for mistakes that stored and imported
    /// schemas may have.
    /// </summary>
    void ValidateAsNew()
    {
    }

    /// <summary>Returns the text for a request's format parameter, or null for the stored text.</summary>
    string? Formatted(string format);

    /// <summary>Returns why this schema cannot read data of the writer, which has the same format.</summary>
    IReadOnlyList<string> ReasonsNotToRead(IParsedSchema writer);
}
