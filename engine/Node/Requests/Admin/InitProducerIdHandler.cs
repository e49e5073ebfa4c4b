using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Admin;

/// <summary>
/// Handles InitProducerId, versions 0 to 5 (KIP-98). Each idempotent producer gets a new id with epoch 0.
/// Transactions are not supported yet, so a transactional id gets an error that clients do not retry.
/// </summary>
internal sealed class InitProducerIdHandler(ProducerIds ids, MissingTransactions transactions)
    : RequestHandler<InitProducerIdRequest>
{
    protected override void Handle(Exchange exchange, InitProducerIdRequest request)
    {
        if (request.TransactionalId is { Length: > 0 } transactionalId)
        {
            transactions.Report(exchange, transactionalId);
            Refuse(exchange, MissingTransactions.Error);
        }
        else if (request.TransactionalId is not null)
        {
            Refuse(exchange, ErrorCode.InvalidRequest);
        }
        else if (request.ProducerId < 0 != request.ProducerEpoch < 0)
        {
            Refuse(exchange, ErrorCode.InvalidRequest);
        }
        else
        {
            _ = Answer(exchange);
        }
    }

    private async EngineTask Answer(Exchange exchange)
    {
        var id = await ids.Next();
        exchange.Respond(new InitProducerIdResponse
        {
            ErrorCode = id.IsNone ? ErrorCode.CoordinatorLoadInProgress : ErrorCode.None,
            ProducerId = id.Value,
            ProducerEpoch = (short)(id.IsNone ? -1 : 0),
        });
    }

    private static void Refuse(Exchange exchange, ErrorCode error) =>
        exchange.Respond(new InitProducerIdResponse { ErrorCode = error, ProducerEpoch = -1 });
}
