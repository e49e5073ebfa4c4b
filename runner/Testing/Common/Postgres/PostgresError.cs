namespace Testbed.Testing.Common;

/// <summary>An error that Testbed gives in the server's words.</summary>
/// <param name="Severity">FATAL if the connection ends with it, and otherwise ERROR.</param>
/// <param name="Code">The SQLSTATE.</param>
/// <param name="Words">The message.</param>
internal sealed record PostgresError(string Severity, string Code, string Words)
{
    public static PostgresError Deadlock { get; } = new("ERROR", "40P01", "deadlock detected");

    public static PostgresError LockTimeout { get; } =
        new("ERROR", "55P03", "canceling statement due to lock timeout");

    public static PostgresError StatementTimeout { get; } =
        new("ERROR", "57014", "canceling statement due to statement timeout");

    public static PostgresError Cancelled { get; } =
        new("ERROR", "57014", "canceling statement due to user request");

    public static PostgresError NotSerializable { get; } =
        new("ERROR", "40001", "could not serialize access due to read/write dependencies among transactions");

    public static PostgresError ConcurrentUpdate { get; } =
        new("ERROR", "40001", "could not serialize access due to concurrent update");

    public static PostgresError OutOfMemory { get; } = new("ERROR", "53200", "out of memory");

    public static PostgresError DiskFull { get; } =
        new("ERROR", "53100", "could not extend file: No space left on device");

    public static PostgresError Terminated { get; } =
        new("FATAL", "57P01", "terminating connection due to administrator command");

    public static PostgresError Starting { get; } =
        new("FATAL", "57P03", "the database system is starting up");

    public static PostgresError TooManyClients { get; } =
        new("FATAL", "53300", "sorry, too many clients already");

    public static PostgresError IdleInTransaction { get; } =
        new("FATAL", "25P03", "terminating connection due to idle-in-transaction timeout");

    public static PostgresError IdleSession { get; } =
        new("FATAL", "57P05", "terminating connection due to idle-session timeout");

    public static PostgresError TransactionTimeout { get; } =
        new("FATAL", "25P04", "terminating connection due to transaction timeout");

    public PostgresMessage Message => PostgresMessage.Of(
        BackendCode.Error, PostgresMessage.Text($"S{Severity}\0V{Severity}\0C{Code}\0M{Words}\0"));
}
