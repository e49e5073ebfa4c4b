using System;
using Confluent.Kafka;

namespace Testbed.Tests.Interop;

/// <summary>
/// `dotnet Testbed.Tests.Interop.dll BROKERS INPUT OUTPUT` runs <see cref="ConfluentCopier"/>. It is a
/// separate process, so that a test can kill it and native code cannot crash the test host.
/// </summary>
internal static class Program
{
    public static int Main(string[] args)
    {
        if (args is not [var brokers, var input, var output])
        {
            Console.Error.WriteLine("expected BROKERS INPUT OUTPUT; to run the tests, use `dotnet test`");
            return 2;
        }
        try
        {
            new ConfluentCopier(brokers, input, output).Run();
        }
        catch (KafkaException failure)
        {
            Console.Error.WriteLine(failure);
        }
        return 1;
    }
}
