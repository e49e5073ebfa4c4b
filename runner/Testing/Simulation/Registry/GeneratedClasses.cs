using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using Testbed.Schemas;

namespace Testbed.Testing.Simulation.Registry;

/// <summary>
/// Writes and reads the classes that avrogen and protoc generate, and Avro's GenericRecord. It uses
/// reflection, because a rewritten test has its own copies of those libraries.
/// </summary>
internal static class GeneratedClasses
{
    private const string Specific = "Avro.Specific.ISpecificRecord";
    private const BindingFlags Members = BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static
        | BindingFlags.DoNotWrapExceptions;

    public static bool IsAvro(Type type) => type.FullName == "Avro.Generic.GenericRecord" || IsSpecific(type);

    public static bool IsProtobuf(Type type) => type.GetInterface("Google.Protobuf.IMessage") is not null;

    public static string AvroSchemaOf(object record) => $"{SchemaOf(record)}";

    public static string MessageNameOf(object message) => $"{Get(Get(message, "Descriptor"), "FullName")}";

    public static byte[] WriteAvro(object record)
    {
        var (type, schema) = (record.GetType(), SchemaOf(record));
        using var bytes = new MemoryStream();
        var name = IsSpecific(type) ? "Specific.SpecificDefaultWriter" : "Generic.DefaultWriter";
        Call(New(type, name, schema), "Write", schema, record, New(type, "IO.BinaryEncoder", bytes));
        return bytes.ToArray();
    }

    /// <param name="type">The class to read. A generated one resolves the writer's schema to its own.</param>
    /// <param name="texts">The references of the writer's schema, and then that schema.</param>
    /// <param name="payload">The bytes after the schema's id.</param>
    public static object ReadAvro(Type type, IReadOnlyList<string> texts, byte[] payload)
    {
        var (parser, names) = (AvroType(type, "Schema"), New(type, "SchemaNames"));
        var written = texts.Select(text => Call(parser, "Parse", text, names, null)).ToList()[^1];
        var record = IsSpecific(type) ? Activator.CreateInstance(type) : null;
        var (name, wanted) = record is null
            ? ("Generic.DefaultReader", written)
            : ("Specific.SpecificDefaultReader", SchemaOf(record));
        using var bytes = new MemoryStream(payload);
        var decoder = New(type, "IO.BinaryDecoder", bytes);
        return Call(New(type, name, written, wanted), "Read", record, written, wanted, decoder);
    }

    /// <summary>Skips the list of zigzag numbers that says which message of the schema follows.</summary>
    public static object ReadProtobuf(Type type, byte[] payload) =>
        Call(Get(type, "Parser"), "ParseFrom", FramedPart.AfterIndexes(payload).ToArray());

    private static bool IsSpecific(Type type) => type.GetInterface(Specific) is not null;

    private static Type ContractOf(Type record) => record.GetInterface(Specific) ?? record;

    private static object SchemaOf(object record) =>
        ContractOf(record.GetType()).GetProperty("Schema")!.GetValue(record)!;

    private static Type AvroType(Type record, string name) =>
        ContractOf(record).Assembly.GetType($"Avro.{name}", throwOnError: true)!;

    private static object New(Type record, string name, params object[] arguments) =>
        Activator.CreateInstance(AvroType(record, name), arguments)!;

    private static object Get(object target, string property) => Call(target, $"get_{property}");

    /// <summary>The target of a static method may be its type.</summary>
    private static object Call(object target, string method, params object?[] arguments) =>
        (target as Type ?? target.GetType())
            .InvokeMember(method, Members | BindingFlags.InvokeMethod, null, target, arguments, null)!;
}
