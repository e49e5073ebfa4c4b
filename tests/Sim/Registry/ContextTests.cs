using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Sim.Registry;

/// <summary>Tests contexts and aliases.</summary>
public sealed class ContextTests
{
    private readonly RegistryBench _bench = new(count: 3, "log.cleaner.backoff.ms=500");

    [Fact]
    public void Each_context_counts_its_ids_and_a_subject_finds_its_context() => _bench.Play("""
        POST /subjects/refunds/versions {'schema':'refund:t'} => 200 'id':1
        GET /schemas/ids/1?subject=unknown => 200 refund:t
        POST /contexts/.shop/subjects/orders/versions {'schema':'order:t'}
            => 200 ':.shop:orders','version':1,'id':1
        POST /subjects/:.shop:other/versions {'schema':'refund:t'} => 200 'id':2
        GET /schemas/ids/1 => 200 refund:t
        GET /schemas/ids/1?subject=orders => 200 order:t
        GET /schemas/ids/1?subject=unknown => 404 40403
        GET /schemas/ids/1?subject=other => 404 40403
        GET /schemas/ids/1?subject=:.none:orders => 404 40403
        GET /schemas/ids/2 => 404 40403
        GET /contexts/shop/schemas/ids/1?fetchMaxId=true => 200 'order:t','maxId':2
        GET /schemas/ids/1/subjects?subject=:.shop: => 200 [':.shop:orders']
        GET /schemas/guids/c09c7bef-f3e1-312a-2784-e15fe711e372/ids
            => 200 [{'context':'.','id':1},{'context':'.shop','id':2}]
        GET /subjects/orders/versions/latest => 200 ':.shop:orders'
        POST /subjects/orders {'schema':'order:t'} => 200 ':.shop:orders'
        DELETE /subjects/orders => 404 40401
        GET /contexts => 200 ['.','.shop']
        GET /subjects => 200 [':.shop:orders',':.shop:other','refunds']
        GET /subjects?subjectPrefix=:.: => 200 ['refunds']
        GET /subjects?subjectPrefix=:*:or => 200 [':.shop:orders']
        GET /contexts/.shop/subjects => 200 [':.shop:orders',':.shop:other']
        GET /schemas => 200 [{'subject':'refunds'
        POST /subjects/:.shop:/versions {'schema':'x:t'} => 422 42208
        POST /subjects/:.::.:a/versions {'schema':'x:t'} => 422 42208
        POST /subjects/:.__GLOBAL:a/versions {'schema':'x:t'} => 422 42208
        POST /subjects/:.shop:refunds/versions {'schema':'order:t'} => 200 'id':1
        POST /subjects/refunds {'schema':'order:t'} => 404 40403
        """);

    [Fact]
    public void A_reference_lies_in_the_context_of_its_referrer() => _bench.Play("""
        POST /subjects/a/versions {'schema':'x:t'} => 200
        POST /subjects/:.c:b/versions {'schema':'y:t','references':[{'name':'n','subject':'a','version':1}]}
            => 422 register that schema first
        POST /subjects/:.c:a/versions {'schema':'z:t'} => 200
        POST /subjects/:.c:b/versions {'schema':'y:t','references':[{'name':'n','subject':'a','version':1}]}
            => 200 'subject':'a'
        DELETE /subjects/:.c:a => 422 42206
        DELETE /subjects/a => 200
        """);

    [Fact]
    public void A_context_inherits_from_the_root_and_not_from_the_default_context() => _bench.Play("""
        PUT /config/:.: {'compatibility':'NONE'} => 200
        GET /config => 200 NONE
        GET /config/:.c:a?defaultToGlobal=true => 200 BACKWARD
        PUT /config/:.__GLOBAL: {'compatibility':'FULL'} => 200
        GET /config/:.c:a?defaultToGlobal=true => 200 FULL
        PUT /contexts/.c/config {'compatibility':'FORWARD'} => 200
        GET /config/:.c:a?defaultToGlobal=true => 200 FORWARD
        POST /subjects/a/versions {'schema':'x:t'} => 200 'id':1
        PUT /mode/:.c: {'mode':'IMPORT'} => 200
        POST /subjects/:.c:a/versions {'schema':'y:t','id':1} => 200 'id':1
        GET /mode/:.: => 200 READWRITE
        PUT /mode/:.c:a {'mode':'READONLY'} => 200
        DELETE /mode/:.c:?recursive=true => 200 IMPORT
        GET /mode/:.c:a?defaultToGlobal=true => 200 READWRITE
        """);

    [Fact]
    public void An_alias_stands_for_its_subject() => _bench.Play("""
        POST /subjects/a/versions {'schema':'x:t'} => 200
        POST /subjects/:.c:b/versions {'schema':'y:t'} => 200
        PUT /config/a {'alias':':.c:b'} => 200
        GET /subjects/a/versions/1 => 200 y:t
        GET /schemas/ids/1?subject=a => 200 y:t
        POST /subjects/a/versions {'schema':'z:t'} => 200 ':.c:b','version':2
        PUT /config/a {'alias':null} => 200
        GET /subjects/a/versions/latest => 200 x:t
        """);

    [Fact]
    public void A_deleted_context_does_not_use_its_ids_again()
    {
        const string Deletion = """
            POST /subjects/:.c:a/versions {'schema':'x:t'} => 200 'id':1
            DELETE /subjects/:.c:a => 200
            DELETE /contexts/.c => 422 42211
            DELETE /subjects/:.c:a?permanent=true => 200
            DELETE /contexts/.c => 204
            GET /contexts => 200 ['.']
            """;
        _bench.Create();
        _bench.Play(Deletion, new NodeId(1));
        _bench.Compact();

        _bench.Play("POST /subjects/:.c:a/versions {'schema':'y:t'} => 200 'id':2", new NodeId(2));
        Assert.Contains(
            "{'keytype':'CONTEXT','tenant':'default','context':'.c','magic':0} "
                + "{'tenant':'default','context':'.c'}",
            _bench.Records());
    }

    [Fact]
    public void A_broker_that_is_cut_off_does_not_assume_that_there_is_no_context()
    {
        var lone = new NodeId(3);
        _bench.Play("POST /subjects/a/versions {'schema':'x:t'} => 200", lone);
        _bench.Nodes.Separate(lone);

        _bench.Play("GET /schemas/ids/1?subject=b => 500", lone);
    }

    [Fact]
    public void A_broker_that_is_cut_off_does_not_guess_the_context()
    {
        var lone = new NodeId(3);
        _bench.Play("POST /subjects/a/versions {'schema':'x:t'} => 200", lone);
        _bench.Play("POST /subjects/:.c:b/versions {'schema':'y:t'} => 200", lone);
        _bench.Nodes.Separate(lone);

        _bench.Play("GET /schemas/ids/1?subject=a => 200 x:t\nGET /schemas/ids/1?subject=new => 500", lone);
        _bench.Play("GET /schemas/ids/1?subject=b => 200 y:t", lone);
    }
}
