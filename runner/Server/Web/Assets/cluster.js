// The pages about brokers, the quorum, disks and reassignments.
import { useData } from './api.js';
import { bytes, count, Facts, href, html, Loaded, Problem, time, Title, topicLink, Verdict } from './parts.js';
import { Settings } from './settings.js';
import { measure, named, Table } from './table.js';

export const Brokers = ({ node }) => html`
  <${Title}>Brokers<//>
  <${Loaded} from=${useData('cluster')}>${({ summary, problems, brokers, clusterId, lastBackup }) => html`
    <p><${Verdict} problem=${problems.length > 0 && 'Not healthy'} otherwise="Healthy" />: ${summary}.</p>
    ${problems.map(problem => html`<${Problem} ...${problem} />`)}
    <${Facts} of=${{ 'Cluster id': clusterId, [`Version of node ${node?.id}`]: node?.version, 'Last whole backup': lastBackup }} />
    <${Table} label="Brokers" rows=${brokers} empty="No broker is known." columns=${[
      ['Broker', it => html`<a href=${href('broker', { id: it.id })}>Broker\u00a0${it.id}</a>`],
      ['State', it => html`<${Verdict} problem=${it.isFenced ? 'down' : it.isSilent && 'not responding'} otherwise="up" />`],
      ['Address', it => it.address],
      ['Rack', it => it.rack ?? '–'],
      measure('Leaders', it => it.leaders),
      measure('Replicas', it => it.replicas),
    ]} />`}
  <//>
  ${node?.shards && html`<${Shards} node=${node} />`}`;

const Shards = ({ node }) => html`
  <h2>Threads of node ${node.id} in the last minute</h2>
  <${Facts} of=${Object.fromEntries(node.shards.map(it => [
    it.index === 0 ? 'Main shard' : `Network shard ${it.index}`,
    `${Math.round(100 * it.load)}\u00a0% busy, longest turn ${count(it.longestTurnMs)}\u00a0ms`,
  ]))} />`;

export const Broker = ({ parameters: { id }, readOnly }) => html`
  <${Title}>Settings of broker ${id}<//>
  <${Settings} of=${{ broker: id }} readOnly=${readOnly} />`;

export const Quorum = () => html`
  <${Title}>Quorum<//>
  <${Loaded} from=${useData('quorum')}>${({ leader, epoch, highWatermark, replicas }) => html`
    <p>Controller ${leader} leads the metadata log in epoch ${epoch}. The high watermark is ${count(highWatermark)}.</p>
    <${Table} label="Replicas of the metadata log" rows=${replicas.toSorted((a, b) => a.id - b.id)} columns=${[
      ['Node', it => it.id],
      ['Role', it => it.role],
      ['State', it => html`<${Verdict} problem=${it.isBehind && 'behind'} otherwise="current" />`],
      ['Lag', it => count(it.lag), 'number'],
      ['Last caught up (UTC)', it => time(it.lastCaughtUpMs), 'number'],
    ]} />`}
  <//>`;

export const Disks = () => html`
  <${Title}>Disks<//>
  <${Loaded} from=${useData('disks')}>${disks => html`
    <${Table} label="Log directories" rows=${disks} columns=${[
      ['Broker', it => it.broker],
      ['State', it => html`<${Verdict} problem=${it.problem} otherwise="online" />`],
      ['Log directory', it => it.path ?? '–', 'long'],
      measure('Replicas', it => it.replicas),
      measure('Logs', it => it.sizeBytes, bytes),
      measure('Free', it => it.usableBytes, bytes),
      measure('Disk', it => it.totalBytes, bytes),
    ]} />`}
  <//>`;

export const Reassignments = () => html`
  <${Title}>Reassignments<//>
  <${Loaded} from=${useData('reassignments')}>${rows => html`
    <${Table} label="Reassignments" rows=${rows} find=${it => it.topic} empty="No partition is being moved." columns=${[
      named('Topic', it => it.topic, 'long', it => topicLink(it.topic)),
      ['Partition', it => it.partition, 'number'],
      ['From brokers', it => it.before.join(', ')],
      ['To brokers', it => it.after.join(', ')],
      ['Copied', it => it.adding.map(one => html`<div>broker ${one.id}: ${one.sizeBytes == null ? 'unknown' : bytes(one.sizeBytes)}</div>`), 'number'],
      measure('Size', it => it.sizeBytes, bytes),
    ]} />
    <p class="quiet"><code>testbed reassign-partitions</code> starts, throttles and cancels reassignments.</p>`}
  <//>`;
