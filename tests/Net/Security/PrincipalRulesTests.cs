using Testbed.Net;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>The expected users are those that Kafka 4.3.1's SslPrincipalMapper returns.</summary>
public sealed class PrincipalRulesTests
{
    [Theory]
    [InlineData("RULE:^CN=(?<name>[^,]+),O=(.*)$/$1/", "CN=eve,O=admin", "eve")]
    [InlineData("RULE:^CN=([^,]+),O=(?<team>.*)$/${team}.$1/U", "CN=eve,O=x", "X.EVE")]
    [InlineData("RULE:^CN=([^,]+),.*$/$101/", "CN=bob,O=x", "bob01")]
    [InlineData("RULE:^CN=([^,]+),.*$/$1$2\\$/", "CN=bob,O=x", "bob$2$")]
    [InlineData("RULE:^CN=(\\w+),.*$/$1/,DEFAULT", "CN=jürgen,O=x", "CN=jürgen,O=x")]
    [InlineData("RULE:^CN=(\\Qa.b\\E),.*$/$1/", "CN=a.b,O=x", "a.b")]
    [InlineData("RULE:(?i)^cn=(kim),.*$/$1/L,DEFAULT", "CN=KIM,O=x", "kim")]
    [InlineData("RULE:(?i)^cn=(kim),.*$/$1/L,DEFAULT", "CN=\u212Aim,O=x", "CN=\u212Aim,O=x")]
    [InlineData("RULE:CN=(.*?)/$1-/", "CN=bob", "-bob")]
    [InlineData("RULE:^CN=([\\p{Alnum}_-]+)$/$1/", "CN=a b", null)]
    public void A_rule_names_the_user_that_Kafka_names(string rules, string subject, string? user) =>
        Assert.Equal(user, new PrincipalRules(rules).Apply(subject));

    [Fact]
    public void A_subject_that_the_dialects_might_read_differently_gets_no_user()
    {
        Assert.Null(new PrincipalRules("RULE:^CN=(.*)$/$1/,DEFAULT").Apply("CN=admin\r"));
        Assert.Equal("CN=admin\r", new PrincipalRules("DEFAULT").Apply("CN=admin\r"));
    }

    [Theory]
    [InlineData("RULE:[a-z&&[^b]]+/$0/")]
    [InlineData("RULE:[a-z-[b]]+/$0/")]
    [InlineData("RULE:(?U)\\w+/$0/")]
    [InlineData("RULE:\\bx/$0/")]
    [InlineData("RULE:CN=(,*)+?.*/$1/")]
    [InlineData("RULE:(?:([a-z])*,)*.*/$1/")]
    [InlineData("RULE:.*+/$0/")]
    [InlineData("RULE:(.*)/$_/")]
    [InlineData("RULE:a)|(b/x/")]
    public void A_rule_that_cannot_be_translated_is_refused(string rules) =>
        Assert.Throws<SecuritySettingException>(() => new PrincipalRules(rules));
}
