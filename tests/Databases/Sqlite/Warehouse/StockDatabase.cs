using System;
using System.ComponentModel.DataAnnotations;
using Microsoft.EntityFrameworkCore;

namespace Warehouse;

/// <summary>A model with the column types, defaults and row versions of SQL Server.</summary>
public sealed class StockDatabase(DbContextOptions<StockDatabase> options) : DbContext(options)
{
    public DbSet<Stock> Stock => Set<Stock>();

    public DbSet<Delivery> Deliveries => Set<Delivery>();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder)
    {
        if (!optionsBuilder.IsConfigured)
        {
            optionsBuilder.UseSqlServer("Server=sql.invalid;Initial Catalog=Stock");
        }
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.HasDefaultSchema("warehouse");
        modelBuilder.Entity<Stock>().HasData(new Stock { Id = 1 });
        var delivery = modelBuilder.Entity<Delivery>();
        delivery.HasIndex(one => one.Number).IsUnique();
        delivery.Property(one => one.Id).HasDefaultValueSql("NEWSEQUENTIALID()");
        delivery.Property(one => one.Note).HasColumnType("nvarchar(max)");
        delivery.Property(one => one.ArrivedAt).HasDefaultValueSql("(sysdatetimeoffset())");
    }
}

public sealed class Stock
{
    public int Id { get; set; }

    public int Count { get; set; }

    [Timestamp]
    public byte[] Version { get; set; } = null!;
}

public sealed class Delivery
{
    public Guid Id { get; set; }

    public int Number { get; set; }

    public string? Note { get; set; }

    public DateTimeOffset ArrivedAt { get; set; }
}
