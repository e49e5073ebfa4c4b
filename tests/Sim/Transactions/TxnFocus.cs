using System;
using System.Collections.Generic;
using Testbed.Models.Checking;
using Testbed.Models.Transactions;

namespace Testbed.Tests.Sim.Transactions;

/// <summary>Reports only violations with a prefix, because a mistake may break several promises.</summary>
internal sealed class TxnFocus(TxnSpecification world, string prefix) : ISpecification<TxnModelState, TxnStep>
{
    public TxnModelState Start => world.Start;

    public static CheckReport Check(TxnBounds bounds, TxnRules rules, string prefix = "") =>
        new StateChecker<TxnModelState, TxnStep>(new TxnFocus(new(bounds, rules), prefix)).Run();

    public void AddSteps(TxnModelState state, List<Transition<TxnModelState, TxnStep>> steps) =>
        world.AddSteps(state, steps);

    public string? Judge(TxnModelState state) => Filter(world.Judge(state));

    public string? Judge(TxnModelState before, TxnStep step, TxnModelState after) =>
        Filter(world.Judge(before, step, after));

    public int Encode(TxnModelState state, Span<byte> bytes) => world.Encode(state, bytes);

    private string? Filter(string? violation) => violation?.StartsWith(prefix) == true ? violation : null;
}
