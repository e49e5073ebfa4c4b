using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Linq;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Turns the constants of a lambda into items of an array, and records all else that decides its code.
/// </summary>
internal sealed class ConstantLifter : ExpressionVisitor
{
    private static readonly object EndOfNode = new();

    private readonly ParameterExpression _array = Expression.Parameter(typeof(object[]));
    private readonly List<object?> _facts = [];
    private readonly List<object> _constants = [];
    private readonly Dictionary<object, int> _numbers = [];    // of variables and labels
    private bool _isLiftable = true;

    /// <summary>Returns null if the code cannot be reused.</summary>
    public static LiftedLambda? Lift(LambdaExpression lambda)
    {
        var lifter = new ConstantLifter();
        try
        {
            var factory = Expression.Lambda<Func<object[], Delegate>>(lifter.Visit(lambda), lifter._array);
            return lifter._isLiftable ? new(new([.. lifter._facts]), factory, [.. lifter._constants]) : null;
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException)
        {
            return null;    // the library has built a node that .NET refuses to build again
        }
    }

    [return: NotNullIfNotNull(nameof(node))]
    public override Expression? Visit(Expression? node)
    {
        // A quoted expression is data for the program, which may look for its constants.
        _isLiftable &= node is not (DynamicExpression or { NodeType: ExpressionType.Quote })
            && node is not { NodeType: ExpressionType.Extension, CanReduce: false }
            && RuntimeHelpers.TryEnsureSufficientExecutionStack();
        if (_isLiftable && node is not null)
        {
            node = node.ReduceExtensions();
            Note(node.NodeType, node.Type, DetailOf(node));
            node = base.Visit(node);
        }
        Note(EndOfNode);
        return node;
    }

    protected override Expression VisitConstant(ConstantExpression node)
    {
        if (node.Value is null)
        {
            return node;
        }
        var item = Expression.ArrayIndex(_array, Expression.Constant(_constants.Count));
        _constants.Add(node.Value);
        return Expression.Convert(item, node.Type);
    }

    /// <summary>EF Core assigns readonly fields, which only the node's hidden constructor allows.</summary>
    protected override Expression VisitBinary(BinaryExpression node)
    {
        if (node.NodeType != ExpressionType.Assign
            || node.Left is not MemberExpression { Member: FieldInfo { IsInitOnly: true } })
        {
            return base.VisitBinary(node);
        }
        object[] sides = [Visit(node.Left), Visit(node.Right)];
        const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;
        return (Expression)node.GetType().GetConstructors(Hidden).Single().Invoke(sides);
    }

    protected override LabelTarget? VisitLabelTarget(LabelTarget? node)
    {
        Note(node?.Type, node is null ? null : NumberOf(node));
        return node;
    }

    protected override CatchBlock VisitCatchBlock(CatchBlock node)
    {
        Note(node.Test);
        return base.VisitCatchBlock(node);
    }

    protected override SwitchCase VisitSwitchCase(SwitchCase node)
    {
        Note(node.TestValues.Count);
        return base.VisitSwitchCase(node);
    }

    protected override ElementInit VisitElementInit(ElementInit node)
    {
        Note(node.AddMethod);
        return base.VisitElementInit(node);
    }

    protected override MemberBinding VisitMemberBinding(MemberBinding node)
    {
        Note(node.BindingType, node.Member);
        var visited = base.VisitMemberBinding(node);
        Note(EndOfNode);
        return visited;
    }

    /// <summary>Returns the part of a node that is neither its kind, its type nor a child.</summary>
    private object? DetailOf(Expression node) => node switch
    {
        ParameterExpression variable => (NumberOf(variable), variable.IsByRef),
        ConstantExpression constant => constant.Value is null,
        MemberExpression access => access.Member,
        MethodCallExpression call => call.Method,
        UnaryExpression unary => unary.Method,
        BinaryExpression binary => binary.Method,
        NewExpression creation => creation.Constructor,
        IndexExpression index => index.Indexer,
        TypeBinaryExpression test => test.TypeOperand,
        SwitchExpression choice => choice.Comparison,
        BlockExpression block => block.Variables.Count,
        LambdaExpression lambda => (lambda.Name, lambda.TailCall),
        _ => null,
    };

    private int NumberOf(object variable)
    {
        _numbers.TryAdd(variable, _numbers.Count);
        return _numbers[variable];
    }

    private void Note(params ReadOnlySpan<object?> facts)
    {
        foreach (var fact in facts)
        {
            // A type or method that a start has emitted must end with that start.
            _isLiftable &= fact is ConstructorInfo or not MemberInfo { IsCollectible: true };
            _facts.Add(fact);
        }
    }
}

/// <summary>A lambda, taken apart.</summary>
/// <param name="Shape">Is equal for lambdas with equal factories.</param>
/// <param name="Factory">Takes the constants, and returns the lambda's delegate.</param>
/// <param name="Constants">The values and objects that the lambda refers to.</param>
internal sealed record LiftedLambda(
    ExpressionShape Shape, Expression<Func<object[], Delegate>> Factory, object[] Constants);

/// <summary>The kinds, types and members of an expression's nodes, in the order of a visit.</summary>
internal sealed record ExpressionShape(object?[] Facts)
{
    public bool Equals(ExpressionShape? other) => other is not null && Facts.SequenceEqual(other.Facts);

    public override int GetHashCode() => Facts.Aggregate(0, HashCode.Combine);
}
