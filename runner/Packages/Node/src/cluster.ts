/// <reference lib="esnext.disposable" preserve="true" />
import type { ClusterOptions, Fault, FaultRule, TopicOptions } from './options';
import { type ClusterProcess, startProcess } from './process';
import { ClusterError, call, type Description } from './routes';

/** Running brokers with the ids 1, 2 and so on. They end with `close`, or with this process. */
export class Cluster {
  /** The value for bootstrap.servers. */
  readonly bootstrapServers: string;
  /** The same addresses as a list, as KafkaJS wants them. */
  readonly brokers: string[];
  readonly schemaRegistryUrl: string;
  /** The address for `Cluster.connect`. */
  readonly controlUrl: string;
  readonly consoleUrl: string;

  private constructor(
    description: Description,
    private readonly owned?: ClusterProcess,
  ) {
    if (description?.controlUrl === undefined) {
      throw new ClusterError(
        "Use `await Cluster.start()`, or `Cluster.connect` with a cluster's controlUrl.",
      );
    }
    this.bootstrapServers = description.bootstrapServers;
    this.brokers = description.bootstrapServers.split(',');
    this.schemaRegistryUrl = description.schemaRegistryUrl;
    this.controlUrl = description.controlUrl;
    this.consoleUrl = description.consoleUrl;
  }

  /** Starts a cluster on free ports, and waits until it serves. */
  static async start(options: ClusterOptions = {}): Promise<Cluster> {
    const { brokers = 1, topics = [], settings = {}, port = 0, ...unknown } = objectOf(options);
    if (Object.keys(unknown).length > 0) {
      throw new ClusterError(
        `There is no option ${Object.keys(unknown)}; use brokers, topics, settings or port.`,
      );
    }
    const started = await startProcess([
      `--brokers=${brokers}`,
      `--port=${port}`,
      ...[topics].flat().map((topic) => `--topic=${topic}`),
      ...Object.entries(objectOf(settings)).map(([name, value]) => `--override=${name}=${value}`),
    ]);
    return new Cluster(started.description, started);
  }

  /** Uses a cluster that another process has started, such as the runner's global setup. */
  static async connect(controlUrl: string): Promise<Cluster> {
    if (!URL.canParse(controlUrl)) {
      throw new ClusterError(`Give connect the controlUrl of a running cluster, not ${controlUrl}.`);
    }
    return new Cluster(await call<Description>(controlUrl, 'GET', '/'));
  }

  /** Creates a topic, and waits until all brokers know it. */
  async createTopic(name: string, options: TopicOptions = {}): Promise<void> {
    await this.post('/topics', { ...objectOf(options), name });
  }

  /** Returns the partition's leader. If that broker is down or paused, waits for its successor. */
  async leaderOf(topic: string, partition = 0): Promise<number> {
    const path = `/topics/${encodeURIComponent(topic)}/${partition}/leader`;
    return (await call<{ broker: number }>(this.controlUrl, 'GET', path)).broker;
  }

  /** Stops brokers as `kill -9` would. */
  kill(...brokers: number[]): Promise<void> {
    return this.post(`/brokers/${brokers}/kill`);
  }

  /** Shuts brokers down cleanly. `close` ends the whole cluster. */
  stop(...brokers: number[]): Promise<void> {
    return this.post(`/brokers/${brokers}/stop`);
  }

  /** Starts brokers again with their data and ports, and waits until they serve. */
  restart(...brokers: number[]): Promise<void> {
    return this.post(`/brokers/${brokers}/restart`);
  }

  /** Freezes brokers as SIGSTOP would. */
  pause(...brokers: number[]): Promise<void> {
    return this.post(`/brokers/${brokers}/pause`);
  }

  /** Lets paused brokers continue. */
  resume(...brokers: number[]): Promise<void> {
    return this.post(`/brokers/${brokers}/resume`);
  }

  /** Closes the connections of the clients with this client.id, and returns their number. */
  async disconnect(clientId: string): Promise<number> {
    return (await call<{ count: number }>(this.controlUrl, 'POST', '/disconnect', { clientId })).count;
  }

  /** Adds a rule for the requests of one API. */
  async fault(rule: FaultRule): Promise<Fault> {
    const { id } = await call<{ id: number }>(this.controlUrl, 'POST', '/faults', rule);
    return {
      count: async () => (await call<{ count: number }>(this.controlUrl, 'GET', `/faults/${id}`)).count,
      remove: () => this.post(`/faults/${id}/end`),
    };
  }

  /** Ends all faults, brings all brokers back, and waits until all replicas are in sync. */
  heal(): Promise<void> {
    return this.post('/heal');
  }

  /** Heals the cluster, and deletes all topics, groups and schemas. Close the clients first. */
  reset(): Promise<void> {
    return this.post('/reset');
  }

  /** Ends the brokers, and deletes their data. A cluster from `connect` stays for its owner. */
  async close(): Promise<void> {
    await this.owned?.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async post(path: string, body?: object): Promise<void> {
    await call(this.controlUrl, 'POST', path, body);
  }
}

/** JavaScript would take a number for an empty object. */
function objectOf<T extends object>(options: T): T {
  if (typeof options !== 'object') {
    throw new ClusterError(`The options must be an object with names, but are ${options}.`);
  }
  return options;
}
