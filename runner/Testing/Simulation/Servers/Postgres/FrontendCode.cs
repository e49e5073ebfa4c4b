namespace Testbed.Testing.Simulation;

/// <summary>The first byte of a message to PostgreSQL. The bridge passes on others unread.</summary>
internal enum FrontendCode
{
    Password = 'p',
    Query = 'Q',
    Parse = 'P',
    Bind = 'B',
    Close = 'C',
    Sync = 'S',
    CopyData = 'd',
    CopyDone = 'c',
    CopyFail = 'f',
    Terminate = 'X',
}
