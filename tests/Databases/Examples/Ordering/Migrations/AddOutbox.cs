using System;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Npgsql.EntityFrameworkCore.PostgreSQL.Metadata;

namespace Ordering.Migrations;

[DbContext(typeof(OrderDatabase))]
[Migration("20260201000000_AddOutbox")]
internal sealed class AddOutbox : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.CreateTable(
        "Outbox",
        table => new
        {
            Id = table.Column<long>("bigint").Annotation(
                "Npgsql:ValueGenerationStrategy", NpgsqlValueGenerationStrategy.IdentityByDefaultColumn),
            Key = table.Column<int>("integer"),
            Value = table.Column<string>("text"),
            CreatedAt = table.Column<DateTime>("timestamp with time zone", defaultValueSql: "now()"),
        },
        constraints: table => table.PrimaryKey("PK_Outbox", row => row.Id));

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.DropTable("Outbox");
}
