using System.IO;
using System.Text;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// Several log directories: nothing is lost by naming them in another order, or one too few.
/// </summary>
public sealed class LogDirectoriesTests
{
    [FactWith(Need.Kcat)]
    public async Task Another_order_of_the_directories_finds_everything_again()
    {
        using var folder = new TemporaryFolder();
        var (a, b) = (folder.PathOf("a"), folder.PathOf("b"));
        await Produce($"log.dirs={a}", "one\n");
        await Produce($"log.dirs={b},{a}", "two\n");
        await Produce($"log.dirs={a},{b}", "three\n");

        await using var broker = await BrokerProcess.Start($"log.dirs={b},{a}");
        var read = await ClientProgram.Run(Clients.KcatCommand(
            broker, "-C", "-t", "kept", "-p", "0", "-o", "beginning", "-e", "-q"));
        Assert.Equal("one\ntwo\nthree\n", read.Succeeded(broker).Text);
    }

    [FactWith(Need.Kcat)]
    public async Task A_start_without_the_directory_of_the_metadata_is_refused_and_changes_nothing()
    {
        using var folder = new TemporaryFolder();
        var (a, b) = (folder.PathOf("a"), folder.PathOf("b"));
        await Produce($"log.dirs={a},{b}", "one\n");
        if (Directory.Exists(Path.Combine(a, "kept-0")))
        {
            Directory.Move(Path.Combine(a, "kept-0"), Path.Combine(b, "kept-0"));
        }
        await Refused(folder, b, "has partitions, but no directory has __cluster_metadata-0");

        File.Delete(Path.Combine(b, "meta.properties"));
        await Refused(folder, b, "has partitions and no meta.properties");
    }

    [FactWith(Need.Kcat)]
    public async Task A_start_one_folder_above_the_data_is_refused()
    {
        using var folder = new TemporaryFolder();
        await Produce($"log.dirs={folder.PathOf("kafka-log1")}", "one\n");

        await Refused(folder, folder.Path, "kafka-log1 has that of node 1");
    }

    [FactWith(Need.Kcat)]
    public async Task A_node_with_its_metadata_in_log_dirs_starts_with_an_unusable_metadata_directory()
    {
        using var folder = new TemporaryFolder();
        var (data, file) = ($"log.dirs={folder.PathOf("a")}", folder.PathOf("file"));
        await Produce(data, "one\n");
        await File.WriteAllTextAsync(file, "");

        await using var broker = await BrokerProcess.Start(data, $"metadata.log.dir={file}");

        var read = await ClientProgram.Run(Clients.KcatCommand(broker, "-C", "-t", "kept", "-e", "-q"));
        Assert.Equal("one\n", read.Succeeded(broker).Text);
        Assert.Contains("the metadata log stays in", broker.Log);
    }

    private static async Task Refused(TemporaryFolder folder, string directory, string expected)
    {
        var before = TemporaryFolder.Listing(folder.Path);
        var run = await ClientProgram.Run(
            TestbedProgram.Start([TestbedProgram.AnyPort, $"log.dirs={directory}"]));
        Assert.Equal(2, run.ExitCode);
        Assert.Contains(expected, run.Errors);
        Assert.Equal(before, TemporaryFolder.Listing(folder.Path));
    }

    private static async Task Produce(string directories, string line)
    {
        await using var broker = await BrokerProcess.Start(directories);
        var wrote = await ClientProgram.Run(
            Clients.KcatCommand(broker, "-P", "-t", "kept", "-p", "0"), Encoding.UTF8.GetBytes(line));
        wrote.Succeeded(broker);
        await broker.Stop();
    }
}
