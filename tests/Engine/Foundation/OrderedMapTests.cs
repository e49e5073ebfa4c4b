using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Engine.Foundation;

/// <summary>Compares an OrderedMap with a SortedDictionary.</summary>
public sealed class OrderedMapTests
{
    [Fact]
    public void Random_changes_give_the_same_entries_in_the_same_order()
    {
        var (map, model) = (new OrderedMap<int, int>(), new SortedDictionary<int, int>());
        var random = new Prng(1);
        for (var step = 0; step < 2_000; step++)
        {
            var key = random.Below(30);
            Assert.Equal(model.GetValueOrDefault(key), map.GetValueOrDefault(key));
            if (random.Chance(1, 3))
            {
                Assert.Equal(model.Remove(key), map.Remove(key));
            }
            else
            {
                map[key] = model[key] = step;
            }
            Assert.Equal(model.ToList(), map.ToList());
        }
    }
}
