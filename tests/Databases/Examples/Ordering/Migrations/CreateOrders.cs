using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Ordering.Migrations;

[DbContext(typeof(OrderDatabase))]
[Migration("20260101000000_CreateOrders")]
internal sealed class CreateOrders : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.CreateTable(
        "Orders",
        table => new { Id = table.Column<int>("integer"), Count = table.Column<int>("integer") },
        constraints: table => table.PrimaryKey("PK_Orders", row => row.Id));

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.DropTable("Orders");
}
