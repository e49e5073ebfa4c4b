using System;
using System.IO;
using System.Linq;
using System.Reflection;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Converts between BSON and the test's text and objects. It uses the test's own MongoDB.Bson, so that the
/// attributes and serializers of the user's classes apply.
/// </summary>
internal static class DriverDocuments
{
    private const string Library = "MongoDB.Bson";

    /// <summary>Reads a document in JSON, or in the syntax of the shell.</summary>
    public static byte[] Parse(string json) =>
        Serialize(Call("BsonDocument", "Parse", json)!, typeof(object));

    public static byte[] Serialize(object value, Type type) => (byte[])Call(
        "BsonExtensionMethods", "ToBson", value, type == typeof(object) ? value.GetType() : type)!;

    /// <summary>Gives an object without an id a new one, as the driver's InsertOne does.</summary>
    public static void AssignId(object value)
    {
        var serializer = Call("Serialization.BsonSerializer", "LookupSerializer", value.GetType());
        var provider = TypeOf("Serialization.IBsonIdProvider");
        object?[] asked = [value, null, null, null];    // gets the id, its type and its generator
        if (provider.IsInstanceOfType(serializer)
            && Probes.Proceed(provider.GetMethod("GetDocumentId")!, serializer, asked) is true
            && asked is [_, var id, _, { } generator] && generator.CallMethod("IsEmpty", id) is true)
        {
            var newId = generator.CallMethod("GenerateId", null, value);
            Probes.Proceed(provider.GetMethod("SetDocumentId")!, serializer, [value, newId]);
        }
    }

    public static T Deserialize<T>(byte[] document) =>
        (T)Call("Serialization.BsonSerializer", "Deserialize", document, typeof(T))!;

    /// <summary>
    /// Calls a static method with the defaults of its other parameters, which vary by version.
    /// </summary>
    private static object? Call(string type, string name, params object[] arguments)
    {
        var method = TypeOf(type).GetMethods().First(one => one.Name == name && !one.IsGenericMethod
            && one.GetParameters().Zip(arguments).All(
                static pair => pair.First.ParameterType.IsInstanceOfType(pair.Second)));
        var defaults = method.GetParameters().Skip(arguments.Length).Select(static one => one.DefaultValue);
        return method.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [.. arguments, .. defaults], null);
    }

    private static Type TypeOf(string name)
    {
        try
        {
            return LateBound.TypeOf(Library, $"{Library}.{name}");
        }
        catch (FileNotFoundException error)
        {
            throw new InvalidOperationException(
                "The test's queries need the package MongoDB.Driver. Add it to the test project.", error);
        }
    }
}
