using System;
using System.IO;
using System.Text;

namespace Testbed.Runner;

/// <summary>
/// Wraps standard error and ignores write failures, such as a closed terminal or a full disk. Such a failure
/// must not fail a command or stop a broker.
/// </summary>
internal sealed class StandardErrorWriter(TextWriter inner) : TextWriter
{
    public override Encoding Encoding => inner.Encoding;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) =>
        Write(new string(buffer, index, count));

    public override void Write(string? value)
    {
        try
        {
            inner.Write(value);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The failure cannot be reported anywhere else.
        }
    }

    public override void Flush()
    {
        try
        {
            inner.Flush();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The failure cannot be reported anywhere else.
        }
    }
}
