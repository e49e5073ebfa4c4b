namespace Testbed.Node.Groups;

/// <summary>One state of the automaton that a pattern is compiled to.</summary>
/// <param name="Kind">
/// <see cref="Letter"/> consumes a character and <see cref="Fork"/> consumes none. Any other value is an
/// anchor, as in <see cref="PatternNode.Place"/>.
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
