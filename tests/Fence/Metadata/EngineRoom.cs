using System.Collections.Generic;

namespace Testbed.Tests.Fence;

/// <summary>
/// A restricted assembly, with the framework parts that it may use and its list of banned symbols. Unlisted
/// namespaces are forbidden, so that adding one is a deliberate decision.
/// </summary>
internal sealed record EngineRoom(
    string Assembly,
    string BannedList,
    IReadOnlyCollection<string> Namespaces,
    IReadOnlyCollection<string> Types)
{
    private const string EngineList = "engine/BannedSymbols.txt";

    /// <summary>Values, collections, text and numbers: nothing that knows the machine.</summary>
    private static readonly string[] Values =
    [
        "System", "System.Buffers", "System.Buffers.Binary", "System.Buffers.Text", "System.Collections",
        "System.Collections.Generic", "System.Collections.Immutable", "System.Collections.ObjectModel",
        "System.Globalization", "System.Linq", "System.Numerics", "System.Runtime.CompilerServices",
        "System.Runtime.ExceptionServices", "System.Runtime.InteropServices", "System.Text",
    ];

    /// <summary>
    /// Pure functions of their input; keys, salts and nonces are handed in (RFC 5802, RFC 2104).
    /// </summary>
    private static readonly string[] Hashing =
    [
        "Org.BouncyCastle.Crypto.IDigest", "Org.BouncyCastle.Crypto.Digests.MD5Digest",
        "Org.BouncyCastle.Crypto.Digests.Sha256Digest", "Org.BouncyCastle.Crypto.Digests.Sha512Digest",
        "Org.BouncyCastle.Crypto.Macs.HMac", "Org.BouncyCastle.Crypto.ICipherParameters",
        "Org.BouncyCastle.Crypto.Parameters.KeyParameter", "Org.BouncyCastle.Crypto.PbeParametersGenerator",
        "Org.BouncyCastle.Crypto.Generators.Pkcs5S2ParametersGenerator",
    ];

    /// <summary>Only for FixedTimeEquals: its hashes take a HashAlgorithmName, which no room has.</summary>
    private static readonly string[] Comparing = ["System.Security.Cryptography.CryptographicOperations"];

    /// <summary>Streams over memory, and the codecs: gzip of the framework, the others of packages.</summary>
    private static readonly string[] Codecs =
    [
        "System.IO.Stream", "System.IO.MemoryStream", "System.IO.SeekOrigin",
        "System.IO.InvalidDataException", "System.IO.Hashing.XxHash32",
        "System.IO.Hashing.NonCryptographicHashAlgorithm",
        "System.IO.Compression.GZipStream", "System.IO.Compression.GZipDecoder",
        "System.IO.Compression.CompressionMode",
        "System.IO.Compression.CompressionLevel", "System.IO.Compression.ZLibCompressionOptions",
        "Snappier.Snappy", "K4os.Compression.LZ4.LZ4Codec", "K4os.Compression.LZ4.LZ4Level",
        "ZstdSharp.Unsafe.Methods", "ZstdSharp.Unsafe.ZSTD_ErrorCode", "ZstdSharp.Unsafe.ZSTD_DCtx_s",
        "ZstdSharp.Unsafe.ZSTD_inBuffer_s", "ZstdSharp.Unsafe.ZSTD_outBuffer_s",
    ];

    /// <summary>The plan of a run is a JSON file that people edit.</summary>
    private static readonly string[] Json =
        [.. Values, "System.Text.Json", "System.Text.Json.Nodes", "System.Text.Json.Serialization",
            "System.Text.Json.Serialization.Metadata"];

    /// <summary>Letters stay letters in a plan: it is no web page.</summary>
    private static readonly string[] JsonStyle = ["System.Text.Encodings.Web.JavaScriptEncoder"];

    /// <summary>
    /// The schema registry's requests and records are JSON. These types keep the order of fields, and use no
    /// reflection.
    /// </summary>
    private static readonly string[] JsonTrees =
    [
        "System.Text.Json.JsonElement", "System.Text.Json.JsonElement.ArrayEnumerator",
        "System.Text.Json.JsonElement.ObjectEnumerator", "System.Text.Json.JsonProperty",
        "System.Text.Json.JsonValueKind", "System.Text.Json.JsonException",
        "System.Text.Json.JsonDocumentOptions", "System.Text.Json.JsonSerializerOptions",
        "System.Text.Json.JsonWriterOptions", "System.Text.Json.Utf8JsonWriter",
        "System.Text.Json.Nodes.JsonNode", "System.Text.Json.Nodes.JsonNodeOptions",
        "System.Text.Json.Nodes.JsonObject", "System.Text.Json.Nodes.JsonArray",
    ];

    public static IReadOnlyList<EngineRoom> All { get; } =
    [
        new("Testbed.Foundation", EngineList, Values, []),
        new("Testbed.Compression", "engine/Compression/BannedSymbols.txt", Values, Codecs),
        new("Testbed.Wire", EngineList, Values, []),
        new("Testbed.Log", EngineList, Values, []),
        new("Testbed.Node", EngineList, Values, [.. Comparing, .. JsonTrees, .. JsonStyle]),
        new("Testbed.Maintenance", EngineList, Values, []),
        new("Testbed.Client", EngineList, Values, [.. Hashing, .. Comparing]),
        new("Testbed.Models", EngineList, Values, []),
        new("Testbed.Sim", EngineList, Json, JsonStyle),
    ];

    /// <summary>
    /// The room without any exception: planted offenders are judged as if they stood in it.
    /// </summary>
    public static EngineRoom Strictest => All[0];
}
