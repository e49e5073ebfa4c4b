using System;
using System.Collections.Generic;

namespace Testbed.Testing.Simulation.Matching;

/// <summary>
/// Marks a public static method that rewritten code calls at its uses of certain members. A last parameter
/// named "site" gets the caller, as "Namespace.Type.Method in Assembly".
/// </summary>
/// <param name="members">
/// Patterns such as "System.IO.File::Read*|Exists". Both sides take alternatives and stars. A constructor is
/// ".ctor", and a generic type is "Name`1".
/// </param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal abstract class ShimAttribute(string[] members) : Attribute
{
    public IReadOnlyList<string> Members => members;
}

/// <summary>
/// The method gets an argument, and returns the one to pass. It applies to parameters of its own type;
/// <c>object</c> fits all classes. The name "self" stands for the instance.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class FiltersArgumentAttribute(string parameters, params string[] members)
    : ShimAttribute(members)
{
    public string Parameters => parameters;
}

/// <summary>
/// The method gets a result of its own type, and returns the one to use; <c>object</c> fits all classes.
/// After a base constructor it gets the instance, and cannot exchange it.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class FiltersResultAttribute(params string[] members) : ShimAttribute(members);

/// <summary>The method runs before the member, and gets its name.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class PrecedesAttribute(params string[] members) : ShimAttribute(members);

/// <summary>
/// The method runs instead of the member, as <c>object? F(MethodBase method, object? self, object?[]
/// arguments)</c>. Members with spans or references among their parameters are left alone.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class InterceptsAttribute(params string[] members) : ShimAttribute(members);

/// <summary>
/// The method replaces the type's member of the same name and parameters. On a class, it marks all public
/// static methods that have no other mark. A first parameter "self" stands for the instance, "New" for a
/// constructor, and "BaseX" for the call <c>base.X()</c>. In a setter, <c>object</c> fits all classes.
/// "Init" stands for a constructor that fills a struct in place.
/// The type arguments are those of the type, followed by those of the member.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method, AllowMultiple = true)]
internal sealed class ReplacesAttribute(Type type) : Attribute
{
    public Type Type => type;
}
