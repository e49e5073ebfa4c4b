using System;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Controller;

/// <summary>
/// Limits a dynamic change of a thread count to between half and double the current value (KIP-226), so that
/// a typo cannot starve a broker. The limit also applies when an override is deleted.
/// </summary>
internal static class ThreadCounts
{
    private static ImmutableArray<string> Names { get; } =
    [
        "background.threads", "log.cleaner.threads", "num.io.threads", "num.network.threads",
        "num.recovery.threads.per.data.dir", "num.replica.fetchers",
    ];

    public static bool Has(string setting) => Names.Contains(setting);

    /// <summary>
    /// Returns null if the change is allowed for every affected broker. The controller does not know the
    /// brokers' static configs and uses its own instead.
    /// </summary>
    /// <param name="draft">The metadata before the change.</param>
    /// <param name="resource">One broker or the cluster-wide default.</param>
    /// <param name="after">All dynamic configs of the resource after the change.</param>
    public static AdminError? Problem(
        MetadataDraft draft, ConfigResource resource, ImmutableSortedDictionary<string, string> after)
    {
        var (image, file) = (draft.Image, draft.Settings.File);
        var ofAll = image.Configs(ConfigResource.Cluster);
        foreach (var broker in image.Brokers)
        {
            var name = BrokerConfigs.ResourceOf(broker.Id);
            if (resource != ConfigResource.Cluster && resource != name)
            {
                continue;
            }
            var own = image.Configs(name);
            var before = file.With(ofAll).With(own);
            var then = resource == ConfigResource.Cluster
                ? file.With(after).With(own)
                : file.With(ofAll).With(after);
            var problems = Names.Select(setting => Problem(setting, before, then));
            if (problems.FirstOrDefault(static problem => problem is not null) is { } first)
            {
                return new AdminError(ErrorCode.InvalidRequest, first);
            }
        }
        return null;
    }

    private static string? Problem(string setting, SettingValues before, SettingValues then)
    {
        var (now, next) = (before.Int(setting), then.Int(setting));
        var (least, most) = (Math.Max(1, now / 2), Math.Max(1, now) * 2L);
        return next == now || (next >= least && next <= most)
            ? null
            : $"{setting}={next}: the current value is {now}, so the new value must be {least} to {most}";
    }
}
