namespace Testbed.Testing.Simulation;

/// <summary>The first byte of a message from PostgreSQL. The bridge passes on others unread.</summary>
internal enum BackendCode
{
    Authentication = 'R',
    KeyData = 'K',
    ParameterStatus = 'S',
    Ready = 'Z',
    RowDescription = 'T',
    DataRow = 'D',
    CommandComplete = 'C',
    CopyIn = 'G',
    Error = 'E',
    Notice = 'N',
    Notification = 'A',
}
