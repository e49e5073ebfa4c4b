using System;
using System.Buffers;
using System.Collections.Generic;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Queues the unsent buffers and file ranges of one connection, and retains each until its last byte is sent.
/// The nested <see cref="SocketWriter"/> makes the system calls.
/// </summary>
internal sealed class SendQueue(SendQueue.SocketWriter writer)
{
    private const int CapacityKept = 64;

    private readonly Queue<SendPiece> _pieces = new();
    private int _headSent;    // bytes of the first piece already sent; always less than its Count

    /// <summary>The total size of all pieces minus <see cref="_headSent"/>.</summary>
    public long UnsentBytes { get; private set; }

    public bool IsEmpty => _pieces.Count == 0;

    public void Add(SendPiece piece)
    {
        Invariant.Assert(piece.Count > 0);
        _pieces.Enqueue(piece);
        UnsentBytes += piece.Count;
    }

    /// <summary>
    /// Sends until the queue is empty, the socket would block, or <see cref="NetLimits.SendBytesPerTurn"/> is
    /// reached. In the last case the result is Sent although the queue is not empty.
    /// </summary>
    public SendProgress SendTo(Socket socket)
    {
        var progress = SendProgress.Sent;
        writer.MayCork = UnsentBytes <= NetLimits.CorkedBytesMax;
        for (long share = NetLimits.SendBytesPerTurn; share > 0 && progress == SendProgress.Sent && !IsEmpty;)
        {
            progress = writer.Write(socket, _pieces, _headSent, out var sentBytes);
            Advance(sentBytes);
            share -= sentBytes;
        }
        writer.Uncork(socket);
        return progress;
    }

    /// <summary>
    /// Moves bytes from the head of the queue into a buffer. Returns false if a file range is unreadable.
    /// </summary>
    public bool TryCopyTo(IBufferWriter<byte> output, int bytesMax)
    {
        while (bytesMax > 0 && _pieces.TryPeek(out var head))
        {
            var into = output.GetSpan((int)Math.Min(UnsentBytes, NetLimits.PipeSegmentBytes));
            into = into[..Math.Min(into.Length, Math.Min(bytesMax, head.Count - _headSent))];
            var count = head.Read(_headSent, into);
            if (count == 0)
            {
                return false;
            }
            output.Advance(count);
            Advance(count);
            bytesMax -= count;
        }
        return true;
    }

    public void Clear()
    {
        while (_pieces.TryDequeue(out var piece))
        {
            piece.Release();
        }
        _headSent = 0;
        UnsentBytes = 0;
    }

    private void Advance(int sentBytes)
    {
        Invariant.Assert(sentBytes <= UnsentBytes);
        UnsentBytes -= sentBytes;
        while (sentBytes > 0)
        {
            var head = _pieces.Peek();
            var taken = Math.Min(sentBytes, head.Count - _headSent);
            sentBytes -= taken;
            _headSent += taken;
            if (_headSent == head.Count)
            {
                _headSent = 0;
                _pieces.Dequeue().Release();
            }
        }
        if (IsEmpty && _pieces.Capacity > CapacityKept)
        {
            _pieces.TrimExcess(CapacityKept);
        }
    }

    /// <summary>
    /// Sends the first pieces of a queue with one system call. All connections of a shard share one writer,
    /// which reuses its ArraySegment list and scratch buffer, so that sending allocates nothing.
    /// </summary>
    internal sealed class SocketWriter(bool portable)
    {
        private readonly List<ArraySegment<byte>> _segments = new(NetLimits.SegmentsPerSend);
        private readonly byte[] _scratch = new byte[NetLimits.SendScratchBytes];
        private int _scratchUsed;
        private bool _isCorked;    // only during one SendTo

        public bool MayCork { get; set; }

        /// <summary>
        /// Sends from the head of the queue, skipping the <paramref name="skip"/> bytes that were sent
        /// earlier. <paramref name="sentBytes"/> is valid even if the result is not Sent.
        /// </summary>
        public SendProgress Write(Socket socket, Queue<SendPiece> pieces, int skip, out int sentBytes)
        {
            var head = pieces.Peek();
            if (head.File is not null)
            {
                if (pieces.Count > 1)
                {
                    Cork(socket);
                }
                return portable || !OperatingSystem.IsLinux()
                    ? CopyFile(socket, head, skip, out sentBytes)
                    : SendFile(socket, head.File, head.Start + skip, head.Count - skip, out sentBytes);
            }
            if (pieces.Count == 1)
            {
                var bytes = head.BytesFrom(skip);
                sentBytes = socket.Send(bytes.AsSpan(), SocketFlags.None, out var error);
                return ProgressOf(error, sentBytes < bytes.Count);
            }
            return WriteGathered(socket, pieces, skip, out sentBytes);
        }

        /// <summary>Sends the partial packet that <see cref="Cork"/> has held back.</summary>
        public void Uncork(Socket socket)
        {
            if (_isCorked && OperatingSystem.IsLinux())
            {
                _isCorked = false;
                LinuxCalls.SetCork(socket, isOn: false);
            }
        }

        /// <summary>
        /// Lets file data share packets with the bytes before and after it. A fetch response has both, and
        /// each packet wakes the peer.
        /// </summary>
        private void Cork(Socket socket)
        {
            if (MayCork && !_isCorked && !portable && OperatingSystem.IsLinux())
            {
                _isCorked = true;
                LinuxCalls.SetCork(socket, isOn: true);
            }
        }

        private SendProgress WriteGathered(
            Socket socket, Queue<SendPiece> pieces, int skip, out int sentBytes)
        {
            _segments.Clear();
            _scratchUsed = 0;
            var offered = 0;
            var isFileNext = false;
            foreach (var piece in pieces)
            {
                if (offered >= NetLimits.SendBytesPerTurn || !TryGather(piece, skip))
                {
                    isFileNext = piece.File is not null;
                    break;
                }
                offered += piece.Count - skip;
                skip = 0;
            }
            if (isFileNext)
            {
                Cork(socket);
            }
            SocketError error;
            sentBytes = _segments.Count == 1
                ? socket.Send(_segments[0].AsSpan(), SocketFlags.None, out error)
                : socket.Send(_segments, SocketFlags.None, out error);
            return ProgressOf(error, sentBytes < offered);
        }

        /// <summary>
        /// Copies a small piece into the scratch buffer. For a file range, that one read costs less than
        /// sendfile and the further sends around it.
        /// </summary>
        private bool TryGather(in SendPiece piece, int skip)
        {
            var count = piece.Count - skip;
            if (!piece.IsWorthCopying || count > _scratch.Length - _scratchUsed)
            {
                return piece.File is null && TryAddSegment(piece.BytesFrom(skip));
            }
            var copy = new ArraySegment<byte>(_scratch, _scratchUsed, count);
            if (piece.Read(skip, copy) < count || (!TryExtendScratch(count) && !TryAddSegment(copy)))
            {
                return false;
            }
            _scratchUsed += count;
            return true;
        }

        /// <summary>
        /// Extends the last ArraySegment if it ends where the scratch buffer's free space begins.
        /// </summary>
        private bool TryExtendScratch(int count)
        {
            if (_segments.Count == 0 || !ReferenceEquals(_segments[^1].Array, _scratch))
            {
                return false;
            }
            var last = _segments[^1];
            Invariant.Assert(last.Offset + last.Count == _scratchUsed);
            _segments[^1] = new ArraySegment<byte>(_scratch, last.Offset, last.Count + count);
            return true;
        }

        private bool TryAddSegment(ArraySegment<byte> segment)
        {
            if (_segments.Count == NetLimits.SegmentsPerSend)
            {
                return false;
            }
            _segments.Add(segment);
            return true;
        }

        [SupportedOSPlatform("linux")]
        private static SendProgress SendFile(
            Socket socket, LogFile file, long offset, int count, out int sentBytes)
        {
            var asked = Math.Min(count, NetLimits.SendBytesPerTurn);
            var sent = LinuxCalls.SendFile(socket.SafeHandle, file.Handle, ref offset, asked);
            sentBytes = sent > 0 ? (int)sent : 0;
            if (sent > 0)
            {
                return sent < asked ? SendProgress.Blocked : SendProgress.Sent;
            }
            return sent == 0 ? SendProgress.FileUnreadable : ProgressOfErrno(Marshal.GetLastPInvokeError());
        }

        private SendProgress CopyFile(Socket socket, in SendPiece piece, int skip, out int sentBytes)
        {
            sentBytes = 0;
            var read = piece.Read(skip, _scratch.AsSpan(0, Math.Min(piece.Count - skip, _scratch.Length)));
            if (read == 0)
            {
                return SendProgress.FileUnreadable;
            }
            sentBytes = socket.Send(_scratch.AsSpan(0, read), SocketFlags.None, out var error);
            return ProgressOf(error, sentBytes < read);
        }

        private static SendProgress ProgressOf(SocketError error, bool isShort) => error switch
        {
            SocketError.Success => isShort ? SendProgress.Blocked : SendProgress.Sent,
            SocketError.WouldBlock or SocketError.NoBufferSpaceAvailable => SendProgress.Blocked,
            _ => SendProgress.Broken,
        };

        [SupportedOSPlatform("linux")]
        private static SendProgress ProgressOfErrno(int errno) => errno switch
        {
            LinuxCalls.ErrnoAgain or LinuxCalls.ErrnoInterrupted => SendProgress.Blocked,
            LinuxCalls.ErrnoBrokenPipe or LinuxCalls.ErrnoConnectionReset => SendProgress.Broken,
            _ => SendProgress.FileUnreadable,
        };
    }
}

/// <summary>The outcome of one attempt to send.</summary>
internal enum SendProgress
{
    /// <summary>The socket accepted all bytes that were passed to it.</summary>
    Sent,

    /// <summary>The socket cannot accept more bytes at the moment.</summary>
    Blocked,

    /// <summary>The connection is broken.</summary>
    Broken,

    /// <summary>A queued file range could not be read.</summary>
    FileUnreadable,
}
