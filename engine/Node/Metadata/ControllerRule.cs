using Testbed.Node.Controller;
using Testbed.Wire;

namespace Testbed.Node.Metadata;

/// <summary>
/// A controller request handler. It adds its records to the draft and returns the response.
/// </summary>
public delegate IResponse ControllerRule(ControllerCore core, MetadataDraft draft, IRequest request);
