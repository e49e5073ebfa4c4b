using System;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Ordering.Migrations;

/// <summary>The model after the last migration. Migrate fails if the context's model differs.</summary>
[DbContext(typeof(OrderDatabase))]
internal sealed class OrderDatabaseModelSnapshot : ModelSnapshot
{
    protected override void BuildModel(ModelBuilder modelBuilder)
    {
        modelBuilder.HasAnnotation("ProductVersion", "10.0.12").UseIdentityByDefaultColumns();

        var order = modelBuilder.Entity("Ordering.Order").ToTable("Orders");
        order.Property<int>("Id").HasColumnType("integer");
        order.Property<int>("Count").HasColumnType("integer");
        order.HasKey("Id");

        var message = modelBuilder.Entity("Ordering.OutboxMessage").ToTable("Outbox");
        message.Property<long>("Id").ValueGeneratedOnAdd()
            .HasColumnType("bigint").UseIdentityByDefaultColumn();
        message.Property<DateTime>("CreatedAt").ValueGeneratedOnAdd()
            .HasColumnType("timestamp with time zone").HasDefaultValueSql("now()");
        message.Property<int>("Key").HasColumnType("integer");
        message.Property<string>("Value").IsRequired().HasColumnType("text");
        message.HasKey("Id");
    }
}
