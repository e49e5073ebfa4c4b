using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>The databases of one simulated server. Each is created when it is first used.</summary>
/// <param name="real">The real server.</param>
/// <param name="startMicroseconds">The time that the schemas see.</param>
internal sealed class PostgresDatabases(RealPostgres real, long startMicroseconds) : IDisposable
{
    /// <summary>Stands for each database that the test has not named.</summary>
    public const string Any = "";

    private const string Maintenance = "postgres";
    private const string StandIn = "testbed_unnamed";    // for the test, until a program has connected

    private readonly Dictionary<string, Schema> _schemas = [];
    private readonly OrderedDictionary<string, PostgresDatabase> _open = [];
    private readonly List<string> _pinned = [];
    private readonly List<string> _ofScripts = [];    // a script has created them, and no call has named them

    /// <summary>True once a program may have created or dropped a database.</summary>
    public bool MayHaveChanged { get; set; }

    /// <summary>Gives a database its first content. Throws now if the server refuses the schema.</summary>
    public void Declare(string name, SchemaScript script)
    {
        var exists = _ofScripts.Remove(name);
        var others = script.Databases.Where(one => one != name).ToList();
        if (!exists && others is [])
        {
            DeclareOne(name, script);
            return;
        }
        if (!exists && name != Any)
        {
            DeclareOne(name, SchemaScript.Empty);
        }
        foreach (var other in others.Where(one => !_schemas.ContainsKey(one)))
        {
            DeclareOne(other, SchemaScript.Empty);
            _ofScripts.Add(other);
        }

        // As in a container, a script begins in the database of the address, or else in "postgres".
        var first = name == Any ? Maintenance : name;
        script.RunInEach(real, database => ConnectAuthor(Open(database ?? first).RealName));
    }

    /// <summary>The names that the test has given.</summary>
    public IEnumerable<string> Declared => _schemas.Keys.Where(static one => one != Any).Concat(_pinned);

    /// <summary>The databases that programs can have used, and have not dropped.</summary>
    public IEnumerable<PostgresDatabase> InUse => _open.Where(static one => one.Key != StandIn)
        .Select(static one => one.Value)
        .Where(one => !MayHaveChanged || real.IdOf(one.RealName) == one.Id);

    /// <summary>False if the test has named its databases, and this is none that they can lead to.</summary>
    public bool Has(string name) =>
        (_schemas.ContainsKey(Any) && _pinned is []) || _open.ContainsKey(name) || name == Maintenance
        || (MayHaveChanged && real.IdOf(real.RealName(name)) is not null);

    /// <summary>Returns the database, also if a program has dropped it since.</summary>
    public PostgresDatabase Open(string name)
    {
        var realName = real.RealName(name);
        var id = MayHaveChanged ? real.IdOf(realName) : null;
        if (_open.TryGetValue(name, out var known) && (id is null || id == known.Id))
        {
            return known;
        }
        var schema = _schemas.GetValueOrDefault(name) ?? _schemas.GetValueOrDefault(Any)
            ?? new Schema(real.TemplateOf(SchemaScript.Empty, startMicroseconds), SchemaScript.Empty, true);
        if (id is null)
        {
            real.Create(realName, schema.Template);
        }
        _open[name] = new PostgresDatabase(real, realName) { Id = id ?? real.IdOf(realName) };
        if (id is not null || !schema.IsCopied || schema.Additions.Count > 0)
        {
            using var author = ConnectAuthor(realName);
            var needsSchema = id is null ? !schema.IsCopied : RealPostgres.TryAdapt(author) && known is null;
            (needsSchema ? schema.Script : SchemaScript.Empty).Run(real, author);
            schema.Additions.Where(_ => known is null).ToList().ForEach(addition => addition(author));
        }
        return _open[name];
    }

    /// <summary>
    /// Opens a database that a connector names. Programs can then use only named databases, because a
    /// connector for the wrong one would silently publish nothing.
    /// </summary>
    public PostgresDatabase Pin(string name)
    {
        if (!_schemas.ContainsKey(name))
        {
            _pinned.Add(name);
        }
        return Open(name);
    }

    /// <summary>Runs SQL of the test in the database that the name stands for.</summary>
    /// <param name="name">A name, or <see cref="Any"/>.</param>
    /// <param name="work">Runs the SQL.</param>
    /// <param name="isWrite">If true, work before the first connection is repeated in each database.</param>
    public T Use<T>(string name, Func<PostgresLink, T> work, bool isWrite)
    {
        var used = _open.Keys.Where(one => one != StandIn && !_schemas.ContainsKey(one)).ToList();
        used.RemoveAll(one => one == Maintenance && used.Count > 1);
        if (name == Any && used.Count > 1)
        {
            throw new InvalidOperationException($"The programs use the databases {CallWords.List(used)}. Say "
                + $"which one the test reads, as in UsePostgres(\"db:5432/{used[0]}\").");
        }
        if (name == Any && !_schemas.ContainsKey(Any))
        {
            throw new InvalidOperationException($"The schema has the databases {CallWords.List(Declared)}. "
                + $"Say which one the test reads, as in UsePostgres(\"db:5432/{Declared.First()}\").");
        }
        var chosen = name != Any ? name : used.FirstOrDefault() ?? StandIn;
        var result = work(Open(chosen).Link);
        if (chosen == StandIn && isWrite)
        {
            _schemas[Any].Additions.Add(link => work(link));
        }
        return result;
    }

    /// <summary>Closes the bridge's own sessions, which would prevent DROP DATABASE.</summary>
    public void Dispose()
    {
        foreach (var database in _open.Values)
        {
            database.Dispose();
        }
    }

    private void DeclareOne(string name, SchemaScript script)
    {
        if (_schemas.ContainsKey(name) || _open.ContainsKey(name))
        {
            throw new InvalidOperationException(
                "UsePostgres has been called for this address, or its database is in use. Call it once for "
                + "each database, as \"db:5432/shop\", before time passes.");
        }

        // A template keeps neither roles nor the settings of a database.
        var isCopied = script.Statements.All(static one => one.ServerWidePart is null);
        var template = real.TemplateOf(isCopied ? script : SchemaScript.Empty, startMicroseconds);
        _schemas[name] = new Schema(template, script, isCopied);
        if (name != Any)
        {
            Open(name);
        }
    }

    private PostgresLink ConnectAuthor(string realName) =>
        real.Connect(realName, null, "testbed.now", $"{startMicroseconds}");

    private sealed record Schema(string Template, SchemaScript Script, bool IsCopied)
    {
        public List<Action<PostgresLink>> Additions { get; } = [];
    }
}
