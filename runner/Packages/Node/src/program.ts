import { ClusterError } from './routes';

/** Returns TESTBED_PROGRAM if it is set, and otherwise the program in this platform's package. */
export function programPath(): string {
  const name = `testbed-kafka-${process.platform}-${process.arch}`;
  const file = process.platform === 'win32' ? 'testbed.exe' : 'testbed';
  try {
    return process.env.TESTBED_PROGRAM || require.resolve(`${name}/bin/${file}`);
  } catch {
    throw new ClusterError(
      `The program is missing. Install the file of ${name} from the same release, or set TESTBED_PROGRAM.`,
    );
  }
}

/** Returns the error for a program that does not start. */
export function cannotRun(cause: Error): ClusterError {
  return new ClusterError(
    `The program cannot run (${cause.message}). Set TESTBED_PROGRAM to a build that runs here.`,
  );
}
