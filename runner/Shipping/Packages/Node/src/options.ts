import type { ApiName, ErrorName } from './names';

/** Settings with Kafka's names. */
export type Settings = Readonly<Record<string, string | number | boolean>>;

export interface ClusterOptions {
  /** The number of brokers. Three survive a killed one. Default: 1. */
  brokers?: number;
  /** The id of the first broker. The others have the following ids. Default: 1. */
  firstBrokerId?: number;
  /** Topics that exist from the start, each as NAME or NAME:PARTITIONS. */
  topics?: readonly string[];
  /** Entries of server.properties. */
  settings?: Settings;
  /** The port of the first broker, for a service whose address is fixed. Default: a free one. */
  port?: number;
  /** The ports of several brokers, instead of `port`. */
  ports?: readonly number[];
  /** The port of the schema registry. */
  registryPort?: number;
  /** The port of the routes that control the cluster. */
  controlPort?: number;
  /** Clients must log in. The brokers accept all three mechanisms, and the client settings have this one. */
  sasl?: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
  /** The names and passwords for SASL. Default: "test", with a generated password. */
  users?: Readonly<Record<string, string>>;
  /** Clients must use TLS. The certificate and its authority are generated. */
  tls?: boolean;
  /**
   * The name under which containers reach this machine, such as host.docker.internal. The brokers and the
   * registry then get second ports, at the address that this name stands for.
   */
  containerHost?: string;
  /** A Metadata request that creates a topic waits for it, so KafkaJS can subscribe before it exists. */
  syncTopicCreation?: boolean;
  /** `runTest` and `beginTest` do a `clean`. */
  cleanEachTest?: boolean;
  /** Each report copies the brokers' files to a folder that stays. */
  keepData?: boolean;
}

export interface WaitOptions {
  /** Default: 30 s. Give the test more time than this, so that the wait can say what is missing. */
  timeoutMs?: number;
}

export interface TopicOptions {
  /** Default: the setting num.partitions. */
  partitions?: number;
  configs?: Settings;
  /** Accepts a topic that exists with this number of partitions. */
  ifNotExists?: boolean;
}

/** A literal must be one of the names, in any case. Any other string is checked when the test runs. */
export type Known<Given extends string, Names extends string> = string extends Given
  ? Given
  : Plain<Given> extends Plain<Names>
    ? Given
    : Names;

type Plain<Name extends string> = Name extends `${infer Head}_${infer Tail}`
  ? Plain<`${Head}${Tail}`>
  : Lowercase<Name>;

/** The ids of one or more brokers. */
export type Some<Ids extends readonly number[]> = Ids extends readonly [] ? [broker: number] : Ids;

/** Says which requests a rule matches. */
export interface RequestConditions<Api extends string = ApiName> {
  /** The name of Kafka's API, such as "Produce". */
  api: Api;
  /** Matches only requests that name this topic. */
  topic?: string;
  /** Matches only requests that name this partition of the topic. An answer spares their others. */
  partition?: number;
  /** Matches only requests with this client.id. */
  clientId?: string;
  /** Matches only requests to this broker. */
  broker?: number;
}

/** Says which requests a fault hits, and what happens to them. */
export interface FaultRule<Api extends string = ApiName, Answer extends string = ErrorName>
  extends RequestConditions<Api> {
  /** Lets so many matching requests pass first. */
  after?: number;
  /** Hits at most so many requests. */
  times?: number;
  /** Responds with this error, such as "NOT_ENOUGH_REPLICAS". */
  answer?: Answer | number;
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
