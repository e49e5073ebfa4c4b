using System.Text.Encodings.Web;
using System.Text.Json;

namespace Testbed.Runner;

/// <summary>The program's options for writing and reading JSON.</summary>
internal static class JsonStyle
{
    /// <summary>
    /// Leaves non-ASCII and HTML characters unescaped, as the output is not embedded in HTML.
    /// </summary>
    public static readonly JsonWriterOptions Writing =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static readonly JsonDocumentOptions Reading = new() { AllowTrailingCommas = false, MaxDepth = 16 };
}
