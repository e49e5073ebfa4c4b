using System;
using Microsoft.EntityFrameworkCore;

namespace Ordering;

public sealed class OrderDatabase(DbContextOptions<OrderDatabase> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<OutboxMessage> Outbox => Set<OutboxMessage>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Order>().Property(order => order.Id).ValueGeneratedNever();
        modelBuilder.Entity<OutboxMessage>().Property(one => one.CreatedAt).HasDefaultValueSql("now()");
    }
}

/// <summary>The client chooses the id, so that it can repeat a request.</summary>
public sealed record Order(int Id, int Count);

/// <summary>A record that is not yet known to be in Kafka.</summary>
public sealed record OutboxMessage(int Key, string Value)
{
    public long Id { get; init; }

    public DateTime CreatedAt { get; init; }
}
