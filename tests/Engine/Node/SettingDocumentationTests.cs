using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Settings;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Every setting that DescribeConfigs returns has a documentation text.</summary>
public sealed class SettingDocumentationTests
{
    private const string Note = "Testbed keeps the value, but does not use it yet.";

    private static IEnumerable<SettingDefinition> Settings =>
        SettingDocumentation.Tables.SelectMany(static table => table.All);

    [Fact]
    public void Every_default_is_allowed() => Assert.All(
        Settings.Where(static it => it.Default is not null),
        static it => Assert.Null(it.Problem(it.Default!)));

    [Fact]
    public void An_inherited_setting_exists_and_is_ignored_only_with_its_heir() =>
        Assert.All(Settings, static heir => Assert.All(
            heir.Synonyms,
            it => Assert.Equal(heir.IsIgnored, Setting.NodeTable.Find(it.BrokerSetting)?.IsIgnored)));

    [Fact]
    public void A_text_consists_of_short_sentences() =>
        Assert.All(SettingDocumentation.Names, static name =>
        {
            var text = SettingDocumentation.Of(name)!;
            Assert.InRange(text.Length, 20, 260);
            Assert.True(char.IsUpper(text[0]) || text.StartsWith("log.", StringComparison.Ordinal), name);
            Assert.EndsWith(".", text);
        });

    [Theory]
    [InlineData("retention.ms", false)]
    [InlineData("log.retention.ms", false)]
    [InlineData("consumer.session.timeout.ms", false)]
    [InlineData("leader.replication.throttled.rate", false)]
    [InlineData("flush.messages", false)]
    [InlineData("interval.ms", false)]
    [InlineData("num.io.threads", true)]
    [InlineData("share.session.timeout.ms", false)]
    public void A_setting_without_effect_is_documented_as_such(string name, bool isWithoutEffect) =>
        Assert.Equal(
            isWithoutEffect, SettingDocumentation.Of(name)!.EndsWith(Note, StringComparison.Ordinal));

    [Fact]
    public void A_name_that_is_no_setting_has_no_text() => Assert.Null(SettingDocumentation.Of("no.setting"));
}
