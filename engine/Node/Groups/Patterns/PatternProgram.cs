using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>
/// Compiles a regular expression for topic names to a nondeterministic finite automaton (Thompson 1968).
/// States are added from the end of the pattern backwards, so that each state's successor already exists.
/// State 0 is the accepting state.
/// </summary>
internal sealed class PatternProgram
{
    /// <summary>The maximum number of states, which bounds the work per character of a topic name.</summary>
    public const int StepsMax = 10_000;

    private readonly List<PatternStep> _steps = [default];
    private int _visits;

    public IReadOnlyList<PatternStep> Steps => _steps;

    /// <summary>Whether the pattern exceeds the limit on states or on compilation work.</summary>
    public bool IsTooLarge => _steps.Count > StepsMax || _visits > 10 * StepsMax;

    /// <summary>
    /// Adds the states for a node of the syntax tree, leading to state <paramref name="next"/>. Returns the
    /// node's start state.
    /// </summary>
    public int Add(PatternNode node, int next)
    {
        _visits++;
        if (IsTooLarge)
        {
            return next;
        }
        switch (node.Kind)
        {
            case PatternKind.Letter:
                return Add(new PatternStep(PatternStep.Letter, node.Letters, next, PatternStep.Nowhere));
            case PatternKind.Anchor:
                return Add(new PatternStep(node.Anchor, default, next, PatternStep.Nowhere));
            case PatternKind.Sequence:
                for (var i = node.Parts.Count - 1; i >= 0; i--)
                {
                    next = Add(node.Parts[i], next);
                }
                return next;
            case PatternKind.Choice:
                var first = Add(node.Parts[^1], next);
                for (var i = node.Parts.Count - 2; i >= 0; i--)
                {
                    first = AddFork(Add(node.Parts[i], next), first);
                }
                return first;
            default:
                return AddRepeat(node, next);
        }
    }

    private int AddRepeat(PatternNode node, int next)
    {
        var part = node.Parts[0];
        if (node.Max == PatternNode.Unbounded)
        {
            var loop = AddFork(next, PatternStep.Nowhere);
            _steps[loop] = _steps[loop] with { Other = Add(part, loop) };
            next = loop;
        }
        for (var i = node.Min; i < node.Max && !IsTooLarge; i++)
        {
            next = AddFork(Add(part, next), next);
        }
        for (var i = 0; i < node.Min && !IsTooLarge; i++)
        {
            next = Add(part, next);
        }
        return next;
    }

    private int AddFork(int next, int other) =>
        Add(new PatternStep(PatternStep.Fork, default, next, other));

    private int Add(PatternStep step)
    {
        _steps.Add(step);
        return _steps.Count - 1;
    }
}

/// <summary>One state of the automaton that a pattern is compiled to.</summary>
/// <param name="Kind">
/// <see cref="Letter"/> consumes a character and <see cref="Fork"/> consumes none. Any other value is an
/// anchor, as in <see cref="PatternNode.Anchor"/>.
/// </param>
/// <param name="Letters">The characters that a <see cref="Letter"/> state accepts.</param>
/// <param name="Next">The index of the next state.</param>
/// <param name="Other">The second successor of a fork; otherwise <see cref="Nowhere"/>.</param>
internal readonly record struct PatternStep(char Kind, AsciiSet Letters, int Next, int Other)
{
    public const char Letter = 'L';
    public const char Fork = 'F';
    public const int Nowhere = -1;
}
