using Testbed.Foundation;

namespace Testbed.Sim.Faults;

/// <summary>Makes a node's wall clock drift by shifting it every 100 ms.</summary>
internal sealed class Drift(World world, SimNode node, long msPerSecond) : IWork
{
    private const long StepMs = 100;
    private const long StepsPerSecond = 1_000 / StepMs;

    private long _steps;
    private long _movedMs;
    private bool _isOver;

    public void Begin() => world.At(world.Now.PlusMs(StepMs), this, 0);

    public void Run(long token)
    {
        if (!_isOver)
        {
            _steps++;
            MoveTo(_steps * msPerSecond / StepsPerSecond);
            Begin();
        }
    }

    /// <summary>Stops the drift and undoes its shift. Shifts by other faults remain.</summary>
    public void End()
    {
        _isOver = true;
        MoveTo(0);
    }

    private void MoveTo(long ms)
    {
        node.WallOffsetMs += ms - _movedMs;
        _movedMs = ms;
    }
}
