import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { cannotRun, programPath } from './program';
import { ClusterError, type Description } from './routes';

/** One process of `testbed test-cluster`. */
export interface ClusterProcess {
  description: Description;
  /** Ends the process, and waits until it has deleted its data. */
  close(): Promise<void>;
}

/** Starts the command, and waits for its addresses. */
export async function startProcess(flags: readonly string[]): Promise<ClusterProcess> {
  // Windows would kill an attached process with its parent, before it has deleted its data.
  const child = spawn(programPath(), ['test-cluster', '--while-input', '--flags-in-environment'], {
    env: { ...process.env, TESTBED_CLUSTER_FLAGS: flags.join('\x1f') }, // they may have passwords
    detached: true,
    windowsHide: true,
  });
  const ended = new Promise((resolve) => child.on('close', (code, signal) => resolve(code ?? signal)));
  let log = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    log += text;
  });
  const line = await new Promise<string>((resolve, reject) => {
    createInterface(child.stdout).once('line', resolve);
    child.on('error', (error) => reject(cannotRun(error)));
    ended.then((code) => reject(new ClusterError(`The cluster did not start (exit code ${code}). ${log}`)));
  });
  process.stderr.write(log);
  child.stderr.removeAllListeners('data').on('data', (text: string) => process.stderr.write(text));

  // A cluster that nobody closes must not keep the test runner alive. It ends with the runner.
  const handles = [child, child.stdout as Socket, child.stderr as Socket];
  for (const handle of handles) {
    handle.unref();
  }

  // A worker of Vitest outlives its killed runner. Elsewhere, this listener could keep a process alive.
  const end = () => child.stdin.destroy();
  if (process.env.VITEST !== undefined) {
    process.once('disconnect', end);
  }
  return {
    description: JSON.parse(line),
    async close() {
      for (const handle of handles) {
        handle.ref();
      }
      process.off('disconnect', end);
      end();
      const code = await ended;
      if (code !== 0) {
        throw new ClusterError(`The cluster ended with code ${code}; see standard error.`);
      }
    },
  };
}
