extern alias runtime;

using System.Globalization;
using RuntimeHandler = runtime::System.Runtime.CompilerServices.DefaultInterpolatedStringHandler;

namespace System.Runtime.CompilerServices;

/// <summary>
/// Formats each interpolated string of a library with the invariant culture. Libraries run in the processes
/// of users, where -1 can have another minus sign. Directory.Build.targets adds this file to each library,
/// and the compiler prefers a project's own type of this name to that of .NET.
/// </summary>
[InterpolatedStringHandler]
internal ref struct DefaultInterpolatedStringHandler(int literalLength, int formattedCount)
{
    private RuntimeHandler _text = new(literalLength, formattedCount, CultureInfo.InvariantCulture);

    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    public void AppendFormatted(string? value) => _text.AppendFormatted(value);

    public void AppendFormatted<T>(T value, int alignment = 0, string? format = null) =>
        _text.AppendFormatted(value, alignment, format);

    public void AppendFormatted(object? value, int alignment = 0, string? format = null) =>
        _text.AppendFormatted(value, alignment, format);

    public void AppendFormatted(scoped ReadOnlySpan<char> value, int alignment = 0, string? format = null) =>
        _text.AppendFormatted(value, alignment, format);

    public string ToStringAndClear() => _text.ToStringAndClear();
}
