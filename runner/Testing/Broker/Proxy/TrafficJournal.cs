using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>
/// Remembers the refusals and faults of the current test for its report. Equal events share a line.
/// Thread-safe.
/// </summary>
internal sealed class TrafficJournal
{
    private const int KeptMax = 1_000;
    private const int ShownMax = 20;

    /// <summary>A sound client meets a routine error a few times, such as at its first join.</summary>
    private const int RoutineCountMax = 10;

    private readonly Lock _lock = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly OrderedDictionary<string, JournalLine> _refusals = [];
    private readonly OrderedDictionary<string, JournalLine> _faults = [];
    private readonly HashSet<string> _groups = [];

    public List<string> Refusals => Show(_refusals);

    public List<string> Faults => Show(_faults);

    /// <summary>The topics whose records were deleted for this test.</summary>
    public List<string> Emptied { get; set; } = [];

    public void Clear()
    {
        lock (_lock)
        {
            _refusals.Clear();
            _faults.Clear();
            _groups.Clear();
            Emptied = [];
            _clock.Restart();
        }
    }

    public void AddFault(string words) => Add(_faults, words, isRoutine: false);

    public void AddRefusal(string words) => Add(_refusals, words, isRoutine: false);

    public void AddRefusal(string words, ApiKey api, ErrorCode error) =>
        Add(_refusals, words, IsRoutine(api, error));

    public void AddGroup(string group)
    {
        lock (_lock)
        {
            _groups.Add(group);
        }
    }

    /// <summary>Whether a client has named the group during this test.</summary>
    public bool HasGroup(string group)
    {
        lock (_lock)
        {
            return _groups.Contains(group);
        }
    }

    private static bool IsRoutine(ApiKey api, ErrorCode error) =>
        api == ApiKey.ApiVersions
        || error is ErrorCode.MemberIdRequired or ErrorCode.RebalanceInProgress
            or ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress
            or ErrorCode.NotCoordinator or ErrorCode.ConcurrentTransactions;

    private void Add(OrderedDictionary<string, JournalLine> lines, string words, bool isRoutine)
    {
        lock (_lock)
        {
            if (lines.TryGetValue(words, out var known))
            {
                lines[words] = known with { Count = known.Count + 1 };
                return;
            }
            if (lines.Count == KeptMax)
            {
                lines.RemoveAt(0);
            }
            lines[words] = new(_clock.Elapsed.TotalSeconds, Count: 1, isRoutine);
        }
    }

    private List<string> Show(OrderedDictionary<string, JournalLine> lines)
    {
        lock (_lock)
        {
            var all = lines.Where(static it => !it.Value.IsRoutine || it.Value.Count > RoutineCountMax)
                .Select(static it => $"{it.Value.FirstSeconds,7:F3} s  {it.Key}"
                    + (it.Value.Count > 1 ? $" ({it.Value.Count} times)" : ""))
                .ToList();
            return all.Count <= ShownMax
                ? all
                : [$"{all.Count - ShownMax} earlier lines are left out", .. all[^ShownMax..]];
        }
    }

    private readonly record struct JournalLine(double FirstSeconds, int Count, bool IsRoutine);
}
