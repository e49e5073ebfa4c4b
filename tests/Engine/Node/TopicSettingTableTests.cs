using System.Linq;
using Testbed.Node.Controller;
using Testbed.Node.Settings;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>People are told of settings that do nothing: of those, and of no others.</summary>
public sealed class TopicSettingTableTests
{
    [Fact]
    public void What_the_controllers_go_by_has_an_effect()
    {
        var followed = TopicSettingTable.Table.All.Select(static setting => setting.Name)
            .Where(TopicRules.IsNamedBy).ToList();
        Assert.Equal(2, followed.Count);
        Assert.All(followed, static name => Assert.True(TopicSettingTable.HasEffect(name), name));
    }

    [Fact]
    public void Tiered_storage_has_an_effect() =>
        Assert.True(TopicSettingTable.HasEffect("remote.storage.enable"));
}
