using System.Net;
using System.Net.Http;
using System.Text;
using System.Threading.Tasks;
using Testbed.Node.Registry;
using Testbed.Schemas;
using Testbed.Sim.Clusters;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Registry;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Http;

/// <summary>Serves the schema registry of one start of a broker over simulated HTTP.</summary>
internal sealed class RegistryInstance
{
    private readonly Testbed.Node.Node _broker;
    private readonly KnownSchemas _known;

    public RegistryInstance(ProcessHost host, BrokerMachine machine)
    {
        (_broker, _known, Process) = (machine.Running!, KnownSchemas.Of(host.Parts), host.Process);
        Site = new HttpSite(machine.Node.Id, null);
        Site.Add(new SimulatedHttpServer(host, (request, _) => Task.FromResult(Serve(request))));
    }

    public ServiceProcess Process { get; }

    public HttpSite Site { get; }

    /// <summary>Blocks a fiber of <see cref="Process"/> until the broker has responded.</summary>
    public RegistryResponse Respond(RegistryRequest request, bool isOfTest)
    {
        var response = Call(request);
        return _known.Learn(request, response, isOfTest, path => Call(new("GET", path))) ?? response;
    }

    private RegistryResponse Call(RegistryRequest request) =>
        Process.Call(() => _broker.CallRegistry(request, SchemaFormats.All));

    private HttpResponseMessage Serve(WireRequest request)
    {
        var body = Encoding.UTF8.GetString(request.Body ?? []);
        var response = Respond(
            new(request.Method.Method, request.Uri.PathAndQuery, body),
            isOfTest: request.ClientNode == AtCall.TestNode);
        return new HttpResponseMessage((HttpStatusCode)response.Status)
        {
            Content = new StringContent(response.Body, Encoding.UTF8, RegistryResponse.ContentType),
        };
    }
}
