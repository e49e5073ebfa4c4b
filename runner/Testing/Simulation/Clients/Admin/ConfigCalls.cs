using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka.Admin;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using ErrorCode = Confluent.Kafka.ErrorCode;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The calls of a simulated admin client that read and change settings.</summary>
internal static class ConfigCalls
{
    private const sbyte GroupType = 32;

    public static Task<List<DescribeConfigsResult>> DescribeConfigs(
        this AdminCalls calls, IEnumerable<ConfigResource> resources, DescribeConfigsOptions options)
    {
        var deadline = calls.Enter(options.RequestTimeout);
        var all = resources.ToList();
        var request = new DescribeConfigsRequest { IncludeSynonyms = true };
        all.ForEach(one => request.Resources.Add(
            new() { ResourceType = TypeOf(one), ResourceName = Filled(one.Name), ConfigurationKeys = null }));
        return calls.Ask(all, request, deadline, (DescribeConfigsResponse response) => response.Results
            .Select(static found => new DescribeConfigsReport
            {
                ConfigResource = Resource(found.ResourceType, found.ResourceName),
                Error = found.ErrorCode.OfBroker(found.ErrorMessage),
                Entries =
                    found.Configs.ToDictionary(static one => one.Name, static one => new ConfigEntryResult
                    {
                        Name = one.Name,
                        Value = one.Value,
                        Source = (ConfigSource)one.ConfigSource,
                        IsDefault = (ConfigSource)one.ConfigSource == ConfigSource.DefaultConfig,
                        IsReadOnly = one.ReadOnly,
                        IsSensitive = one.IsSensitive,
                        Synonyms = one.Synonyms.ConvertAll(static other => new ConfigSynonym
                        {
                            Name = other.Name, Value = other.Value, Source = (ConfigSource)other.Source,
                        }),
                    }),
            })
            .OrderBy(one => all.IndexOf(one.ConfigResource))
            .OrThrow(static one => one.Error, static reports => new DescribeConfigsException(reports))
            .ConvertAll(static one =>
                new DescribeConfigsResult { ConfigResource = one.ConfigResource, Entries = one.Entries }));
    }

    public static Task ReplaceConfigs(
        this AdminCalls calls,
        Dictionary<ConfigResource, List<ConfigEntry>> configs,
        AlterConfigsOptions options)
    {
        var deadline = calls.Enter(options.RequestTimeout);
        var all = configs.Select(static one => one.Key).ToList();
        var request = new AlterConfigsRequest { ValidateOnly = options.ValidateOnly };
        foreach (var (resource, entries) in configs)
        {
            request.Resources.Add(
                new() { ResourceType = TypeOf(resource), ResourceName = Filled(resource.Name) });
            entries.ForEach(one =>
                request.Resources[^1].Configs.Add(new() { Name = Filled(one.Name), Value = ValueOf(one) }));
        }
        return calls.Ask(all, request, deadline, (AlterConfigsResponse response) => response.Responses
            .Select(static one => new AlterConfigsReport
            {
                ConfigResource = Resource(one.ResourceType, one.ResourceName),
                Error = one.ErrorCode.OfBroker(one.ErrorMessage),
            })
            .OrderBy(one => all.IndexOf(one.ConfigResource))
            .OrThrow(static one => one.Error, static reports => new AlterConfigsException(reports)));
    }

    public static Task<List<IncrementalAlterConfigsResult>> ChangeConfigs(
        this AdminCalls calls,
        Dictionary<ConfigResource, List<ConfigEntry>> configs,
        IncrementalAlterConfigsOptions options)
    {
        calls.Link.Enter();
        var all = configs.Select(static one => one.Key).ToList();
        var request = new IncrementalAlterConfigsRequest { ValidateOnly = options.ValidateOnly };
        foreach (var (resource, entries) in configs)
        {
            request.Resources.Add(
                new() { ResourceType = TypeOf(resource), ResourceName = Filled(resource.Name) });
            entries.ForEach(one => request.Resources[^1].Configs.Add(new()
            {
                Name = Filled(one.Name),
                ConfigOperation = (sbyte)one.IncrementalOperation,
                Value = one.IncrementalOperation == AlterConfigOpType.Delete ? one.Value : ValueOf(one),
            }));
        }
        var deadline = calls.Enter(options.RequestTimeout);
        if (configs.Values.Any(static entries => entries.Select(static one => one.Name).HasDuplicates()))
        {
            return AdminCalls.Invalid<List<IncrementalAlterConfigsResult>>("Name each setting once.");
        }
        return calls.Ask(all, request, deadline, (IncrementalAlterConfigsResponse reply) => reply.Responses
            .Select(static one => new IncrementalAlterConfigsReport
            {
                ConfigResource = Resource(one.ResourceType, one.ResourceName),
                Error = one.ErrorCode.OfBroker(one.ErrorMessage),
            })
            .OrderBy(one => all.IndexOf(one.ConfigResource))
            .OrThrow(static one => one.Error, static reports => new IncrementalAlterConfigsException(reports))
            .ConvertAll(
                static one => new IncrementalAlterConfigsResult { ConfigResource = one.ConfigResource }));
    }

    /// <summary>Sends the request to the broker that it is about, or else to the controller.</summary>
    private static Task<TResult> Ask<T, TResult>(
        this AdminCalls calls,
        List<ConfigResource> all,
        IRequest request,
        Instant deadline,
        Func<T, TResult> convert)
        where T : class, IResponse<T>
    {
        var brokers = all.FindAll(static one => one.Type == ResourceType.Broker).ConvertAll(
            static one => int.TryParse(one.Name, CultureInfo.InvariantCulture, out var id) ? id : -1);
        return brokers switch
        {
            _ when all.Count == 0 => AdminCalls.Invalid<TResult>("Name one or more resources."),
            [< 0, ..] =>
                AdminCalls.Invalid<TResult>("The name of a broker resource must be the broker's id."),
            [_, _, ..] => Task.FromException<TResult>(
                Errors.Exception(ErrorCode.Local_Conflict, "Name at most one broker in a call.")),
            _ when all.HasDuplicates() => Task.FromException<TResult>(
                Errors.Exception(ErrorCode.Local_BadMsg, "Name each resource once.")),
            [var id] => calls.Link.Process.Begin(
                () => calls.ToBroker<T>(id, request, deadline),
                reply => convert(AdminCalls.ResponseOf(reply))),
            [] => calls.Ask(request, deadline, convert),
        };
    }

    private static sbyte TypeOf(ConfigResource resource) =>
        resource.Type == ResourceType.Group ? GroupType : (sbyte)resource.Type;

    private static ConfigResource Resource(sbyte type, string name) =>
        new() { Type = type == GroupType ? ResourceType.Group : (ResourceType)type, Name = name };

    private static string Filled(string name) => string.IsNullOrEmpty(name)
        ? throw new ArgumentException("Each resource and each setting needs a name.", nameof(name))
        : name;

    private static string ValueOf(ConfigEntry entry) =>
        entry.Value ?? throw Errors.Invalid($"{entry.Name} needs a value.");
}
