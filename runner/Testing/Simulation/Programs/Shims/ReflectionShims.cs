using System;
using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Lets reflection and generated code see the current start's static fields and shims.</summary>
[Replaces(typeof(FieldInfo))]
internal static class ReflectionShims
{
    public static object? GetValue(FieldInfo self, object? instance) =>
        StaticFields.BoxOf(self) is { } box ? box.Value : self.GetValue(instance);

    public static void SetValue(FieldInfo self, object? instance, object? value) =>
        SetValue(self, instance, value, BindingFlags.Default, Type.DefaultBinder, null);

    public static void SetValue(
        FieldInfo self, object? owner, object? value, BindingFlags how, Binder? binder, CultureInfo? culture)
    {
        var box = StaticFields.BoxOf(self);
        var field = box?.GetType().GetField(nameof(box.Value)) ?? self;
        field.SetValue(box ?? owner, value, how, binder, culture);
    }

    [FiltersArgument("self", "System.Reflection.MethodBase::Invoke")]
    public static MethodBase StaticConstructor(MethodBase method)
    {
        if (method is ConstructorInfo { IsStatic: true, DeclaringType: { } type })
        {
            StaticFields.Initialize(type.TypeHandle);
        }
        return method;
    }

    [FiltersResult("System.Linq.Expressions.Expression::Field|MakeMemberAccess")]
    public static MemberExpression MovedField(MemberExpression access) =>
        access.Member is FieldInfo field && StaticFields.BoxOf(field) is { } box
            ? Expression.Field(Expression.Constant(box), nameof(box.Value))
            : access;

    /// <summary>In a query, <c>DateTime.UtcNow</c> would be the real time of the database.</summary>
    [FiltersResult("System.Linq.Expressions.Expression::Property")]
    public static MemberExpression VirtualNow(MemberExpression access) =>
        (access.Member.DeclaringType?.FullName, access.Member.Name) switch
        {
            ("System.DateTime", "Now" or "UtcNow") => Read(ClockShims.get_UtcNow),
            ("System.DateTime", "Today") => Read(ClockShims.get_Today),
            ("System.DateTimeOffset", "Now" or "UtcNow") => Read(OffsetClockShims.get_UtcNow),
            _ => access,
        };

    [Replaces(typeof(ILGenerator))]
    public static void Emit(ILGenerator self, OpCode code, FieldInfo field)
    {
        var name = code == OpCodes.Ldsfld ? nameof(StaticFields.Get)
            : code == OpCodes.Stsfld ? nameof(StaticFields.Set)
            : code == OpCodes.Ldsflda ? nameof(StaticFields.Address)
            : null;
        if (name is null || StaticFields.PositionOf(field) is not { } position)
        {
            self.Emit(code, field);
            return;
        }

        // The generated assembly may not name an internal method, but it may call its address.
        var access = typeof(StaticFields).GetMethod(name)!.MakeGenericMethod(field.FieldType);
        self.Emit(OpCodes.Ldtoken, field.DeclaringType!);
        self.Emit(OpCodes.Ldc_I4, position);
        self.Emit(OpCodes.Ldc_I8, (long)access.MethodHandle.GetFunctionPointer());
        self.Emit(OpCodes.Conv_I);
        self.EmitCalli(
            OpCodes.Calli, CallingConventions.Standard, access.ReturnType,
            Array.ConvertAll(access.GetParameters(), static one => one.ParameterType), null);
    }

    [Replaces(typeof(RuntimeHelpers))]
    public static void RunClassConstructor(RuntimeTypeHandle type)
    {
        RuntimeHelpers.RunClassConstructor(type);
        StaticFields.Initialize(type);
    }

    /// <summary>A library with new static fields emits its types again in each start.</summary>
    [FiltersArgument("access", "System.Reflection.Emit.AssemblyBuilder::DefineDynamicAssembly")]
    public static AssemblyBuilderAccess Collectible(AssemblyBuilderAccess access, string site) =>
        RewriteScope.SharesStatics(site.Split(' ')[^1]) ? access : AssemblyBuilderAccess.RunAndCollect;

    /// <summary>Each start would compile the pattern again.</summary>
    [FiltersArgument("options", "System.Text.RegularExpressions.Regex::.ctor")]
    public static RegexOptions Interpreted(RegexOptions options) => options & ~RegexOptions.Compiled;

    /// <summary>A busy machine would reach the timeout.</summary>
    [FiltersArgument("matchTimeout", "System.Text.RegularExpressions.Regex::*")]
    public static TimeSpan WithoutTimeout(TimeSpan timeout) => Regex.InfiniteMatchTimeout;

    private static MemberExpression Read<T>(Func<T> read) =>
        Expression.Property(Expression.Constant(new Reading<T>(read)), nameof(Reading<>.Value));

    private sealed class Reading<T>(Func<T> read)
    {
        public T Value => read();
    }
}
