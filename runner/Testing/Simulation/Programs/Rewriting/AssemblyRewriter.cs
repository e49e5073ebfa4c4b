using System;
using System.IO;
using System.Linq;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Rewrites an assembly so that it runs on a simulated machine. No signature changes.</summary>
internal static class AssemblyRewriter
{
    /// <summary>
    /// Writes the assembly with embedded symbols, or an empty file if nothing has to change.
    /// </summary>
    /// <param name="from">The assembly. Symbols beside it are read too.</param>
    /// <param name="to">The new file.</param>
    /// <param name="pathOf">Finds the assemblies that it refers to.</param>
    /// <param name="isOwnCode">True for a project of the user, whose branches guide the search.</param>
    public static void Rewrite(string from, string to, Func<string, string?> pathOf, bool isOwnCode)
    {
        using var resolver = new CecilResolver(pathOf);
        using var module = Read(from, resolver);
        var statics = new StaticsRewriter();
        if (!RewriteTypes(module, statics, isOwnCode))
        {
            File.WriteAllBytes(to, []);
            return;
        }
        GrantAccess(module);
        OriginalModule.Record(module, statics.Moved);

        // Drops precompiled code, which is that of the old instructions.
        (module.Attributes, module.Architecture) = (ModuleAttributes.ILOnly, TargetArchitecture.I386);
        var symbols = module.HasSymbols ? new EmbeddedPortablePdbWriterProvider() : null;
        module.Write(to, new WriterParameters { SymbolWriterProvider = symbols });
    }

    /// <summary>Reads an assembly, with its symbols if it has any.</summary>
    public static ModuleDefinition Read(string path, CecilResolver resolver) =>
        ModuleDefinition.ReadModule(path, new ReaderParameters
        {
            AssemblyResolver = resolver,
            MetadataResolver = new Tolerant(resolver),
            SymbolReaderProvider = new DefaultSymbolReaderProvider(throwIfNoSymbol: false),
            ThrowIfSymbolsAreNotMatching = false,
        });

    private static bool RewriteTypes(ModuleDefinition module, StaticsRewriter statics, bool isOwnCode)
    {
        var isTestCode = RewriteScope.IsTestCode(module);
        var accesses = RewriteScope.MayRace(module, isOwnCode) ? new AccessRewriter(isOwnCode) : null;
        var (delegates, hasChanged) = (new DelegateRewriter(module), isTestCode);
        foreach (var type in module.GetTypes().Where(static type => !RewriteScope.IsLeftAlone(type)).ToList())
        {
            // An extern method with UnsafeAccessor has no code, although Cecil gives it an empty body.
            foreach (var method in type.Methods.Where(static method => method is { HasBody: true, RVA: > 0 }))
            {
                var editor = new MethodEditor(method);
                method.NoInlining |= isTestCode;    // see HoldablePlace
                if (RewriteScope.IsHandwritten(method))
                {
                    accesses?.Rewrite(editor);
                }
                if (isOwnCode && !isTestCode && RewriteScope.IsHandwritten(method))
                {
                    FlowRewriter.ReportCatches(editor);
                    FlowRewriter.WatchBranches(editor);
                }
                CallRewriter.RewriteAll(editor);
                delegates.RewriteAll(editor);
                statics.Rewrite(editor);
                FlowRewriter.WatchCatches(editor);
                FlowRewriter.SkipFinalizer(editor);
                if (editor.HasChanged)
                {
                    method.Body.OptimizeMacros();
                    hasChanged = true;
                }
            }
            statics.DetachConstructor(type);
        }
        return hasChanged || statics.Moved.Count > 0;
    }

    /// <summary>The shims are internal. The runtime knows this attribute by its name alone.</summary>
    private static void GrantAccess(ModuleDefinition module)
    {
        const string Space = "System.Runtime.CompilerServices", Name = "IgnoresAccessChecksToAttribute";
        var types = module.TypeSystem;
        if (module.GetType(Space, Name) is not { } type)
        {
            type = new TypeDefinition(
                Space, Name, TypeAttributes.Sealed, module.ImportReference(typeof(Attribute)));
            type.Methods.Add(new MethodDefinition(
                ".ctor",
                MethodAttributes.Public | MethodAttributes.SpecialName | MethodAttributes.RTSpecialName,
                types.Void)
            {
                Parameters = { new ParameterDefinition(types.String) },
                Body = { Instructions = { Instruction.Create(OpCodes.Ret) } },
            });
            module.Types.Add(type);
        }
        module.Assembly.CustomAttributes.Add(new CustomAttribute(type.GetConstructors().First())
        {
            ConstructorArguments = { new CustomAttributeArgument(types.String, RewriteScope.PackageName) },
        });
    }

    /// <summary>
    /// Cecil looks up the type of each constant, even if it is from an absent optional library.
    /// </summary>
    private sealed class Tolerant(IAssemblyResolver assemblies) : MetadataResolver(assemblies)
    {
        public override TypeDefinition Resolve(TypeReference type) =>
            base.Resolve(type) ?? new TypeDefinition(type.Namespace, type.Name, default);
    }
}
