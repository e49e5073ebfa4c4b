using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Interop;

/// <summary>
/// A group whose members join, leave and are killed. A failure is recorded and stops only this group.
/// </summary>
internal sealed class FaultyGroup(MemberKind kind, ClusterProcesses cluster, string topic) : IAsyncDisposable
{
    private const int PresentCount = 2;

    private readonly List<GroupMember> _members = [];    // those that are gone as well
    private readonly List<GroupMember> _present = [];    // the eldest first

    public MemberKind Kind => kind;

    public string Name { get; } = $"group-{kind}";

    /// <summary>How many have been in it.</summary>
    public int MemberCount => _members.Count;

    public Exception? Failure { get; private set; }

    public IEnumerable<MemberReading> Readings() => _members.Select(static member => member.Reading());

    /// <summary>The first members come.</summary>
    public Task Begin() => Try(async () =>
    {
        while (_present.Count < PresentCount)
        {
            Join();
        }
        await AllReadOn();
    });

    /// <summary>The eldest is killed or leaves, and another comes. All who are there then read on.</summary>
    public Task Replace(bool isKilled) => Try(async () =>
    {
        var eldest = _present[0];
        _present.RemoveAt(0);
        Join();
        await (isKilled ? eldest.Kill() : eldest.Leave());
        await AllReadOn();
    });

    /// <summary>All leave.</summary>
    public Task End() => Try(() => Task.WhenAll(_present.Select(static member => member.Leave())));

    public void Fail(string why) => Failure ??= new ClientFailedException($"{Name}: {why}");

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            await member.DisposeAsync();
        }
    }

    private void Join()
    {
        var member = new GroupMember(kind, MemberProgram.Command(kind, cluster, topic, Name));
        _members.Add(member);
        _present.Add(member);
    }

    /// <summary>
    /// Waits for all members to read more. Replaces members that gave up, as an operator would.
    /// </summary>
    private async Task AllReadOn()
    {
        bool[] readOn;
        do
        {
            readOn = await Task.WhenAll(_present.Select(static member => member.ReadsOn()));
            foreach (var lost in _present.Where((_, place) => !readOn[place]).ToList())
            {
                _present.Remove(lost);
                await lost.Kill();
                Join();
            }
        }
        while (readOn.Contains(false));
    }

    private async Task Try(Func<Task> step)
    {
        if (Failure is not null)
        {
            return;
        }
        try
        {
            await step();
        }
        catch (ClientFailedException failure)
        {
            Failure = failure;
        }
    }
}
