using System.Collections.Generic;

namespace Testbed.Models.Histories;

/// <summary>A directed graph of dependencies between transactions. Finds a cycle in linear time.</summary>
internal sealed class DependencyGraph
{
    private const int Unknown = -1;

    private readonly List<Dependency> _dependencies;
    private readonly List<Dependency>[] _from;

    // State of Tarjan's algorithm: each transaction's visit index, low-link and component.
    private readonly int[] _visits;
    private readonly int[] _earliest;
    private readonly int[] _components;
    private readonly Stack<int> _open = new();
    private int _visitCount;

    public DependencyGraph(int transactionCount, List<Dependency> dependencies)
    {
        _dependencies = dependencies;
        _from = new List<Dependency>[transactionCount];
        _visits = new int[transactionCount];
        _earliest = new int[transactionCount];
        _components = new int[transactionCount];
        for (var i = 0; i < transactionCount; i++)
        {
            _from[i] = [];
            _visits[i] = Unknown;
            _components[i] = Unknown;
        }
        foreach (var dependency in dependencies)
        {
            _from[dependency.From].Add(dependency);
        }
    }

    /// <summary>
    /// Finds the first edge of this kind that is on a cycle, and returns the shortest cycle through it.
    /// Returns null if there is no such edge.
    /// </summary>
    public List<Dependency>? FindCycle(DependencyKind kind)
    {
        for (var i = 0; i < _from.Length; i++)
        {
            if (_visits[i] == Unknown)
            {
                FindComponents(i);
            }
        }
        var first = _dependencies.Find(
            one => one.Kind == kind && _components[one.From] == _components[one.To]);
        return first is null ? null : [first, .. ShortestPath(first.To, first.From)];
    }

    /// <summary>
    /// Finds strongly connected components with Tarjan's algorithm. Uses an explicit stack, because chains of
    /// transactions are too long for recursion.
    /// </summary>
    private void FindComponents(int root)
    {
        var path = new Stack<(int Transaction, int Next)>();
        path.Push((Open(root), 0));
        while (path.TryPop(out var at))
        {
            var (transaction, next) = at;
            if (next > 0)
            {
                Learn(transaction, _from[transaction][next - 1].To);
            }
            if (next == _from[transaction].Count)
            {
                CloseIfFirst(transaction);
                continue;
            }
            path.Push((transaction, next + 1));
            var to = _from[transaction][next].To;
            if (_visits[to] == Unknown)
            {
                path.Push((Open(to), 0));
            }
        }
    }

    private int Open(int transaction)
    {
        _visits[transaction] = _earliest[transaction] = _visitCount++;
        _open.Push(transaction);
        return transaction;
    }

    /// <summary>
    /// Updates a transaction's low-link after the search has returned from one of its edges.
    /// </summary>
    private void Learn(int transaction, int to)
    {
        if (_components[to] == Unknown)
        {
            _earliest[transaction] = int.Min(_earliest[transaction], _earliest[to]);
        }
    }

    private void CloseIfFirst(int transaction)
    {
        if (_earliest[transaction] != _visits[transaction])
        {
            return;
        }
        int closed;
        do
        {
            closed = _open.Pop();
            _components[closed] = transaction;
        }
        while (closed != transaction);
    }

    /// <summary>
    /// A path always exists, because both ends are in the same strongly connected component.
    /// </summary>
    private List<Dependency> ShortestPath(int start, int end)
    {
        var cameBy = new Dependency?[_from.Length];
        var queue = new Queue<int>([start]);
        while (start != end && cameBy[end] is null)
        {
            foreach (var dependency in _from[queue.Dequeue()])
            {
                if (cameBy[dependency.To] is null && dependency.To != start)
                {
                    cameBy[dependency.To] = dependency;
                    queue.Enqueue(dependency.To);
                }
            }
        }
        var path = new List<Dependency>();
        for (var at = end; at != start; at = path[^1].From)
        {
            path.Add(cameBy[at]!);
        }
        path.Reverse();
        return path;
    }
}

/// <summary>The reason why one transaction precedes another.</summary>
internal enum DependencyKind
{
    /// <summary>
    /// In some partition, a record of the second transaction follows a record of the first.
    /// </summary>
    WriteWrite,

    /// <summary>The second transaction polled a record of the first.</summary>
    WriteRead,
}

/// <summary>
/// An edge between transactions. <see cref="From"/> wrote the record, and <see cref="To"/> polled it or wrote
/// after it.
/// </summary>
internal sealed record Dependency(int From, int To, DependencyKind Kind, HistoryRecord Record);
