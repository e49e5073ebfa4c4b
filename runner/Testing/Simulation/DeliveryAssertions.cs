using System;
using System.Collections.Generic;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Compares a test's inputs with the results of its services. A failure names the record, and its story
/// follows that record.
/// </summary>
public static class DeliveryAssertions
{
    /// <summary>Fails if an input has no result, or if a result belongs to no input.</summary>
    /// <param name="cluster">The cluster of the test.</param>
    /// <param name="inputs">The values that the test has passed to Produce.</param>
    /// <param name="results">What the services have written, in that order.</param>
    /// <param name="resultOf">Returns the result that an input must have.</param>
    public static void AssertAtLeastOnce<TInput, TResult>(
        this SimulatedCluster cluster,
        IEnumerable<TInput> inputs,
        IEnumerable<TResult> results,
        Func<TInput, TResult> resultOf) =>
        new DeliveryCheck<TInput, TResult>(cluster, [.. inputs], [.. results], resultOf)
            .CheckCounts(allowsRepeats: true);

    /// <summary>Like <see cref="AssertAtLeastOnce"/>, but also fails if a result is repeated.</summary>
    /// <inheritdoc cref="AssertAtLeastOnce" path="/param"/>
    public static void AssertExactlyOnce<TInput, TResult>(
        this SimulatedCluster cluster,
        IEnumerable<TInput> inputs,
        IEnumerable<TResult> results,
        Func<TInput, TResult> resultOf) =>
        new DeliveryCheck<TInput, TResult>(cluster, [.. inputs], [.. results], resultOf)
            .CheckCounts(allowsRepeats: false);

    /// <summary>
    /// Like <see cref="AssertAtLeastOnce"/>, but also fails if the first result of an input comes before that
    /// of an earlier input with the same key.
    /// </summary>
    public static void AssertInOrderPerKey<TInput, TResult, TKey>(
        this SimulatedCluster cluster,
        IEnumerable<TInput> inputs,
        IEnumerable<TResult> results,
        Func<TInput, TResult> resultOf,
        Func<TInput, TKey> keyOf)
    {
        var check = new DeliveryCheck<TInput, TResult>(cluster, [.. inputs], [.. results], resultOf);
        check.CheckCounts(allowsRepeats: true);
        check.CheckOrder(keyOf);
    }
}
