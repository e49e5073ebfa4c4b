// Only compiled. Each line after @ts-expect-error has a mistake that the types must catch.
import type { KafkaConfig } from 'kafkajs';
import { Cluster, type FaultRule } from 'testbed-kafka';

declare const anyText: string;
declare const ids: number[];

const cluster = await Cluster.start({ sasl: 'PLAIN' });
const rule: FaultRule = { api: 'Fetch', answer: 'NOT_LEADER_OR_FOLLOWER' };
export const config: KafkaConfig = cluster.kafkaJsConfig;

await cluster.fault(rule);
await cluster.fault({ api: 'produce', answer: 'NotEnoughReplicas' });
await cluster.fault({ api: anyText, answer: anyText });
await cluster.fault({ api: 'Produce', answer: 19 });
await cluster.stop(1, 2);
await cluster.stop(...ids);

// @ts-expect-error
await cluster.fault({ api: 'Prodce', loseRequest: true });
// @ts-expect-error
await cluster.fault({ api: 'Produce', answer: 'NOT_ENOUGH_REPLICA' });
// @ts-expect-error
await cluster.countRequests({ api: 'Ftch' });
// @ts-expect-error
await cluster.stop();
