export { Cluster } from './cluster';
export type { ClusterOptions, Fault, FaultRule, Settings, TopicOptions } from './options';
export { ClusterError } from './routes';

/** The version of this package and of its program. */
export const version: string = require('../package.json').version;
