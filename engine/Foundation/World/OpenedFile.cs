namespace Testbed.Foundation;

/// <summary>The result of opening a file. <paramref name="File"/> is null unless the status is Ok.</summary>
public readonly record struct OpenedFile(IoStatus Status, IFile? File);
