using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>A restore leaves out each record whose commit it cannot see.</summary>
public sealed class SavedTransactionsTests
{
    /// <param name="log">
    /// One offset for each letter: a record (r), a commit (c), an abort (a), or a damaged piece (?).
    /// </param>
    /// <param name="restored">The same letters, with a dash for each that is left out.</param>
    /// <param name="gaps">The reported ranges of offsets.</param>
    [Theory]
    [InlineData("rrcrarc", "rr---r-", "")]
    [InlineData("rcr?rc", "r---r-", "2-4")]
    [InlineData("rc?rarc", "r----r-", "2-3")]
    [InlineData("rcrr", "r---", "2-4")]
    public void A_transaction_without_a_readable_commit_is_left_out(string log, string restored, string gaps)
    {
        var transactions = new SavedTransactions(new(default, new("t", 0)) { End = log.Length });
        foreach (var (offset, letter) in log.Index())
        {
            transactions.Add(PieceAt(offset), letter == '?' ? [] : BatchAt(offset, letter));
        }

        transactions.EndOpen(committing: null);

        var kept = log.Select(
            (letter, offset) => letter == 'r' && !transactions.LeftOutIn(PieceAt(offset)).Any() ? 'r' : '-');
        Assert.Equal(restored, string.Concat(kept));
        Assert.Equal(gaps, string.Join(' ', transactions.Gaps.Select(static it => $"{it.Start}-{it.End}")));
    }

    private static SavedPiece PieceAt(int offset) => new(offset, offset + 1, offset + 1, 0, new("", 0, 1, 0));

    private static byte[] BatchAt(int offset, char letter)
    {
        var builder = new RecordBatchBuilder(new BufferPool(retainedBytesMax: 0, poison: false));
        builder.Begin(
            new() { BaseOffset = offset, ProducerId = 7, IsTransactional = true, IsControl = letter != 'r' });
        byte[] key = [0, 0, 0, (byte)(letter == 'c' ? ControlRecordType.Commit : ControlRecordType.Abort)];
        builder.Append(0, new OptionalBytes(key), new OptionalBytes(new byte[6]));
        return builder.Build().Memory.ToArray();
    }
}
