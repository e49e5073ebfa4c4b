using System.Collections.Generic;
using Testbed.Wire;

namespace Testbed.Node.Controller;

/// <summary>
/// The result of a controller operation: a response, and the records to commit as one batch before sending
/// it. Without records, the response waits only for earlier decisions to commit.
/// </summary>
public sealed record Decision<T>(T Answer, IReadOnlyList<IMetadataRecord> Records);
