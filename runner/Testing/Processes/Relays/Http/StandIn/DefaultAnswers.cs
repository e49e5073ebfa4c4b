using System.Buffers.Text;
using System.Collections.Frozen;
using System.Text;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// The stand-in's answers without a file or stored data: <c>{}</c>, unless common clients reject that.
/// </summary>
internal static class DefaultAnswers
{
    /// <summary>Some clients read the expiry from the token. This one ends in the year 2100.</summary>
    private static readonly string Token = Base64Url.EncodeToString("""{"alg":"HS256","typ":"JWT"}"""u8)
        + $".{Base64Url.EncodeToString("""{"sub":"testbed","exp":4102444800}"""u8)}.dGVzdGJlZA";

    public static byte[] BodyOf(SentHttp request) =>
        request.Batch?.AnswerWith(FrozenSet<int>.Empty, answer: []) ?? Encoding.UTF8.GetBytes(request switch
        {
            { Method: "PUT" or "DELETE", IsForS3: true } => "",
            { Method: "GET", Query: "?location" or "?location=" } => "<LocationConstraint/>",
            _ when HttpMeaning.AsksForToken(request.Target, request.Body.ToArray()) =>
                $$"""{"access_token":"{{Token}}","token_type":"Bearer","expires_in":86400}""",
            _ => "{}",
        });
}
