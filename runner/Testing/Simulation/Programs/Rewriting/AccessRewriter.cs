using System.Collections.Generic;
using System.IO.Hashing;
using System.Linq;
using System.Text;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Testbed.Testing.Simulation.Accesses;
using static Mono.Cecil.Cil.Instruction;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Adds a probe before each access of one module that <see cref="AccessFinder"/> has found.
/// </summary>
/// <param name="isOwn">True for a project of the user.</param>
internal sealed class AccessRewriter(bool isOwn)
{
    // The string literals of a module have room for eight million characters.
    private const int CharactersMax = 4_000_000;

    private int _characterCount;

    /// <summary>Call before any other change of the method.</summary>
    public void Rewrite(MethodEditor editor)
    {
        if (_characterCount > CharactersMax)
        {
            return;
        }
        Dictionary<string, int> counts = [];    // by deed
        List<Insertion> insertions = [];
        foreach (var access in AccessFinder.In(editor.Method, isOwn))
        {
            counts[access.Deed] = counts.GetValueOrDefault(access.Deed) + 1;
            var site = SiteOf(editor.Method, access, counts[access.Deed]);
            _characterCount += site.Length;
            insertions.AddRange(ProbeOf(editor, access, Create(OpCodes.Ldstr, site)));
        }
        insertions.ForEach(one => editor.InsertBefore(one.Place, one.Code));
    }

    private static Insertion[] ProbeOf(MethodEditor editor, FoundAccess access, Instruction site)
    {
        if (access.Field is { IsStatic: true })
        {
            return [Before(access.Use, site, editor.Call(typeof(Probes), nameof(Probes.OnStaticAccess)))];
        }
        if (access.Source == access.Use)
        {
            return [Before(access.Use, BeneathOperands(editor, access, site))];
        }
        var owner = editor.AddLocal(editor.Method.Module.TypeSystem.Object);
        var probe = editor.Call(typeof(Probes), nameof(Probes.OnAccess));
        return
        [
            Before(access.Source, Create(OpCodes.Dup), Create(OpCodes.Stloc, owner)),
            Before(access.Use, Create(OpCodes.Ldloc, owner), site, probe),
        ];
    }

    /// <summary>Moves the operands aside to reach the accessed object, and puts them back.</summary>
    private static Instruction[] BeneathOperands(MethodEditor editor, FoundAccess access, Instruction site)
    {
        var member = (MemberReference)access.Use.Operand;
        var called = member as MethodReference;
        var types = access.Use.OpCode == OpCodes.Stfld
            ? [((FieldReference)member).FieldType]
            : called?.Parameters.Select(static one => one.ParameterType) ?? [];
        var locals = types.Select(type => editor.AddLocal(Signatures.Close(type, member))).ToList();
        var owner = called is null || SharedCalls.HasSelf(called)
            ? Create(OpCodes.Dup)
            : Create(OpCodes.Ldloc, locals[0]);
        var probe = access switch
        {
            { IsInFactory: true } =>
                Wrapping(editor, locals[SharedCalls.FactoryOf(called!)!.Index], owner, site),
            { Field: null } when SharedCalls.HasKey(called!) =>
            [
                owner,
                Create(OpCodes.Ldloc, locals[0]),
                site,
                editor.Call(typeof(Probes), nameof(Probes.OnKeyAccess), locals[0].VariableType),
            ],
            _ => [owner, site, editor.Call(typeof(Probes), nameof(Probes.OnAccess))],
        };
        return
        [
            .. locals.Select(static local => Create(OpCodes.Stloc, local)).Reverse(),
            .. probe,
            .. locals.Select(static local => Create(OpCodes.Ldloc, local)),
        ];
    }

    private static Instruction[] Wrapping(
        MethodEditor editor, VariableDefinition factory, Instruction owner, Instruction site)
    {
        var types = ((GenericInstanceType)factory.VariableType).GenericArguments;
        var wrap = editor.Call(typeof(Probes), nameof(Probes.WithProbe), types);
        return [owner, Create(OpCodes.Ldloc, factory), site, wrap, Create(OpCodes.Stloc, factory)];
    }

    private static Insertion Before(Instruction place, params Instruction[] code) =>
        place.Previous?.OpCode.OpCodeType == OpCodeType.Prefix
            ? Before(place.Previous, code)
            : new(place, code);

    private static int HashOf(string text) =>
        unchecked((int)XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(text)));

    /// <summary>The compiler moves lambdas and async methods into types such as "&lt;Run&gt;d__3".</summary>
    private static string NameOf(MethodDefinition method)
    {
        var type = method.DeclaringType;
        var name = method.Name == "MoveNext" && type.Name is ['<', ..] ? type.Name : method.Name;
        while (type is { Name: ['<', ..], DeclaringType: { } outer })
        {
            type = outer;
        }
        return $"{AccessFinder.SourceName(type.Name)}.{AccessFinder.SourceName(name)}";
    }

    private string SiteOf(MethodDefinition method, FoundAccess access, int ordinal)
    {
        var point = method.DebugInformation.SequencePoints
            .LastOrDefault(one => !one.IsHidden && one.Offset <= access.Use.Offset);
        var place = new SitePlace(
            HashOf($"{method.FullName} {access.Deed} {ordinal}"),
            NameOf(method),
            point is null ? "" : $"{point.Document.Url.Split('/', '\\')[^1]}:{point.StartLine}",
            method.Module.Assembly.Name.Name,
            isOwn);
        var member = access.Field is { } field ? HashOf(field.FullName) : 0;
        return AccessSite.TextOf(access.Kind, member, access.Deed, place);
    }

    private sealed record Insertion(Instruction Place, Instruction[] Code);
}
