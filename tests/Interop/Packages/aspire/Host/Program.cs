// An application host that checks itself. .ci/aspire.sh builds it from the package, and runs it.
using Testbed.Aspire;

var builder = DistributedApplication.CreateBuilder(args);

var kafka = builder.AddTestbed("kafka", brokers: 3).WithTopic("orders", partitions: 3);
var worker = builder.AddProject<Projects.Worker>("worker").WithReference(kafka).WaitFor(kafka);

worker.WithEnvironment("CONTROL_URL", kafka.Resource.Control);
await using var application = builder.Build();
using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
await application.StartAsync(limit.Token);

var states = application.ResourceNotifications;
var ended = await states.WaitForResourceAsync("worker", it => it.Snapshot.ExitCode is >= 0, limit.Token);
var healed = await application.ResourceCommands.ExecuteCommandAsync(kafka.Resource, "heal", limit.Token);
var links = (await states.WaitForResourceHealthyAsync("kafka", limit.Token)).Snapshot.Urls;
using var http = new HttpClient();
var page = await http.GetStringAsync(links.Single(it => it.DisplayProperties.DisplayName == "Console").Url);
await application.StopAsync();

var hasConsole = page.Contains("Testbed", StringComparison.Ordinal);
Console.WriteLine($"worker: {ended.Snapshot.ExitCode}, healed: {healed.Success}, console: {hasConsole}");
return ended.Snapshot.ExitCode == 0 && healed.Success && hasConsole ? 0 : 1;
