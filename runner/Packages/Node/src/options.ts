/** Settings with Kafka's names. */
export type Settings = Readonly<Record<string, string | number | boolean>>;

export interface ClusterOptions {
  /** The number of brokers. Three survive a killed one. Default: 1. */
  brokers?: number;
  /** Topics that exist from the start, each as NAME or NAME:PARTITIONS. */
  topics?: readonly string[];
  /** Entries of server.properties. */
  settings?: Settings;
  /** The port of broker 1, for a service whose address is fixed. Default: a free one. */
  port?: number;
}

export interface TopicOptions {
  /** Default: the setting num.partitions. */
  partitions?: number;
  configs?: Settings;
  /** Accepts a topic that exists with this number of partitions. */
  ifNotExists?: boolean;
}

/** Says which requests a fault hits, and what happens to them. */
export interface FaultRule {
  /** The name of Kafka's API, such as "Produce". */
  api: string;
  /** Matches only requests that name this topic. */
  topic?: string;
  /** Matches only requests with this client.id. */
  clientId?: string;
  /** Matches only requests to this broker. */
  broker?: number;
  /** Lets so many matching requests pass first. */
  after?: number;
  /** Hits at most so many requests. */
  times?: number;
  /** Responds with this error, such as "NOT_ENOUGH_REPLICAS". */
  answer?: string | number;
  /** Holds the request back; another effect may follow. */
  delayMs?: number;
  /** Closes the connection before the broker sees the request. */
  loseRequest?: boolean;
  /** Closes the connection after the broker has acted. */
  loseResponse?: boolean;
}

/** A rule that the cluster applies. */
export interface Fault {
  /** The number of requests that the rule has hit. Assert it, so that no test passes without them. */
  count(): Promise<number>;
  /** Ends the rule. */
  remove(): Promise<void>;
}
