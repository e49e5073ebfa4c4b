using System.Threading;
using Microsoft.AspNetCore.Http;

namespace Testbed.Testing.Processes.Relays;

/// <summary>All that the service has written to one stand-in in one run. Thread-safe.</summary>
internal sealed class StandInStore
{
    private readonly Lock _lock = new();
    private readonly SearchAnswers _search = new();
    private readonly S3Objects _s3 = new();
    private readonly PlainResources _plain = new();

    /// <summary>Applies the request. Returns null if the default answer fits.</summary>
    /// <exception cref="UnknownRequestException">Only the real server knows the answer.</exception>
    public StandInAnswer? Answer(SentHttp request, IHeaderDictionary headers)
    {
        lock (_lock)
        {
            if (SearchRequests.IsOne(request, $"{headers.UserAgent}"))
            {
                return _search.Answer(request);
            }
            if (request is { Method: "DELETE", Names: [_], Query: "", Body.IsEmpty: true, IsForS3: false })
            {
                _search.Answer(request);    // the path may be an index
            }
            return request.IsForS3 ? _s3.Answer(request, headers) : _plain.Answer(request, headers);
        }
    }
}
