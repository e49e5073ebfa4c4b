using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Relays;

/// <summary>One command to MongoDB.</summary>
internal sealed class SentMongo(BsonFields body)
{
    private const int ShownMax = 160;

    private static readonly string[] SessionFields = ["lsid", "txnNumber", "autocommit", "apiVersion"];

    public string Name => body.FirstName;

    public bool IsWrite => Name is "insert" or "update" or "delete" or "findAndModify" or "bulkWrite";

    public bool IsCommit => Name == "commitTransaction";

    /// <summary>The relay never fails a login, a check of the server or DDL.</summary>
    public bool CanFail => IsWrite || IsCommit || Name is "find" or "aggregate" or "count" or "distinct";

    public bool IsInTransaction => body["autocommit"] is false;

    /// <summary>Whether the driver may retry the write, because the server recognizes a repeat.</summary>
    public bool IsRetryable => body.Has("txnNumber");

    /// <summary>Without a write concern, the server's default applies, which is a majority.</summary>
    public bool AwaitsSecondaries => body.Document("writeConcern")?.Number("w") is not <= 1;

    /// <summary>A wtimeout of 0 means no limit.</summary>
    public bool HasConcernTimeout => body.Document("writeConcern")?.Number("wtimeout") > 0;

    /// <summary>Whether the server stops at the first statement that fails.</summary>
    public bool IsOrdered => body["ordered"] is not false;

    /// <summary>The parts of a write that fail one by one.</summary>
    public List<BsonFields> Statements => ListName is null ? [] : body.Documents(ListName);

    /// <summary>The command in the words of a story. It shows no values of a login.</summary>
    public string Shown
    {
        get
        {
            var data = body[ListName ?? "filter"] ?? body["query"] ?? body["pipeline"];
            var words = CanFail ? $"{Name} {body.Text(Name)} {(data is null ? "" : Show(data))}" : Name;
            return CallWords.Short(words.TrimEnd(), ShownMax);
        }
    }

    private string? ListName => Name switch
    {
        "insert" => "documents",
        "update" => "updates",
        "delete" => "deletes",
        _ => null,
    };

    /// <summary>Returns the command that aborts this command's transaction.</summary>
    public BsonFields Abort()
    {
        var abort = new BsonFields { ["abortTransaction"] = 1, ["$db"] = "admin" };
        abort.Items.AddRange(body.Items.Where(static field => SessionFields.Contains(field.Name)));
        return abort;
    }

    /// <summary>Returns the server's work if this statement fails; null if there is none.</summary>
    public BsonFields? Without(int refused)
    {
        var rest = Statements.Where((_, index) => IsOrdered ? index < refused : index != refused).ToList();
        var command = body.Copy();
        command[ListName!] = BsonFields.ListOf(rest);
        return rest is [] ? null : command;
    }

    private static string Show(object? value) => value switch
    {
        BsonFields document => $"{{{CallWords.List(document.Items.Take(ShownMax).Select(Show))}}}",
        List<object?> values => $"[{CallWords.List(values.Take(ShownMax).Select(Show))}]",
        string text => $"\"{text}\"",
        bool flag => flag ? "true" : "false",
        _ => string.Create(CultureInfo.InvariantCulture, $"{value ?? "null"}"),
    };

    private static string Show((string Name, object? Value) field) =>
        $"{field.Name}: {(SecretNames.IsSecret(field.Name) ? SecretForms.Mask : Show(field.Value))}";
}
