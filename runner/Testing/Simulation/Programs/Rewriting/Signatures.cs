using System.Collections.Generic;
using System.Linq;
using Mono.Cecil;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Works out the types in the signatures of generic members.</summary>
internal static class Signatures
{
    /// <summary>The type arguments of the member's type, followed by its own.</summary>
    public static IEnumerable<TypeReference> TypeArguments(MemberReference member) =>
        new[] { member.DeclaringType, member }.OfType<IGenericInstance>()
            .SelectMany(static one => one.GenericArguments);

    /// <summary>Returns a type of the member's signature as the member's user sees it.</summary>
    public static TypeReference Close(TypeReference type, MemberReference member) => type switch
    {
        IModifierType modified => Close(modified.ElementType, member),
        { ContainsGenericParameter: false } => type,
        GenericParameter open when (open.Type == GenericParameterType.Type ? member.DeclaringType : member)
            is IGenericInstance owner => owner.GenericArguments[open.Position],
        ArrayType array => new ArrayType(Close(array.ElementType, member), array.Rank),
        ByReferenceType reference => new ByReferenceType(Close(reference.ElementType, member)),
        GenericInstanceType generic => With(
            new GenericInstanceType(generic.ElementType),
            generic.GenericArguments.Select(one => Close(one, member))),
        _ => type,
    };

    public static T With<T>(T instance, IEnumerable<TypeReference> arguments)
        where T : IGenericInstance
    {
        arguments.ToList().ForEach(instance.GenericArguments.Add);
        return instance;
    }

    public static bool Has(ICustomAttributeProvider member, string attribute) =>
        member.CustomAttributes.Any(one => one.AttributeType.Name == attribute);
}
