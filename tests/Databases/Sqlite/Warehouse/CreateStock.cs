using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Warehouse;

/// <summary>A migration that only SQL Server can run.</summary>
[DbContext(typeof(StockDatabase))]
[Migration("20260101000000_CreateStock")]
internal sealed class CreateStock : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder)
    {
        migrationBuilder.EnsureSchema("warehouse");
        migrationBuilder.Sql("""
            CREATE TABLE warehouse.Stock (
                Id int IDENTITY PRIMARY KEY, Count int NOT NULL, Version rowversion);
            CREATE TABLE warehouse.Deliveries (
                Id uniqueidentifier PRIMARY KEY DEFAULT NEWSEQUENTIALID(),
                Number int NOT NULL UNIQUE,
                Note nvarchar(max),
                ArrivedAt datetimeoffset NOT NULL DEFAULT SYSDATETIMEOFFSET());
            INSERT INTO warehouse.Stock (Count) VALUES (0);
            """);
    }
}
