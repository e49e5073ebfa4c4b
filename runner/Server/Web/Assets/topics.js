// The list of topics, and the page of one topic.
import { useRef } from './vendor.js';
import { get, post, useData, useLoaded } from './api.js';
import { Confirm } from './confirm.js';
import { Consumers } from './groups.js';
import { Messages } from './messages.js';
import {
  Addition, bytes, count, Facts, Field, href, html, leave, Loaded, offsetLink, pairs, plural, Problem, Tabs, Title, topicLink, Verdict,
} from './parts.js';
import { Produce } from './produce.js';
import { Settings } from './settings.js';
import { measure, named, Table } from './table.js';

const sizesRefreshMs = 5000;
const internalTopics = ['__consumer_offsets', '__transaction_state', '__share_group_state', '_schemas'];

const trouble = topic => topic.leaderless > 0 ? `${plural(topic.leaderless, 'partition')} without leader`
  : topic.underReplicated > 0 && `${count(topic.underReplicated)} under-replicated`;

const rate = number => count(number && Number(number.toFixed(number < 10 ? 1 : 0)));

// The sizes by topic. The rate is the growth of the end offsets since the previous refresh.
function useSizes() {
  const last = useRef();
  return useLoaded(async signal => {
    const { topics, maySeeSizes } = await get('sizes', {}, signal);
    const [before, atMs] = [last.current, performance.now()];
    const rateOf = ({ name, end }) => {
      const growth = (end ?? NaN) - (before?.byName.get(name)?.end ?? NaN);
      return growth >= 0 ? 1000 * growth / (atMs - before.atMs) : null;
    };
    return last.current = { atMs, maySeeSizes, byName: new Map(topics.map(it => [it.name, { ...it, rate: rateOf(it) }])) };
  }, [], sizesRefreshMs);
}

function NewTopic({ reload }) {
  const create = async ({ settings, ...values }) => {
    const configs = Object.fromEntries(pairs(settings).map(pair => pair.map(it => it.trim())));
    const { created } = await post('topics', values, JSON.stringify(configs));
    reload();
    return `Created ${created}.`;
  };
  return html`
    <${Addition} title="Create a topic" action="Create" onValues=${create}>
      <${Field} label="Name" name="name" class="broad" required />
      <${Field} label="Partitions" name="partitions" type="number" min="1" placeholder="default" />
      <${Field} label="Replicas" name="replicas" type="number" min="1" placeholder="default" />
      <${Field} label="Settings, one on each line" name="settings" as="textarea" rows="2" placeholder="cleanup.policy=compact" wide />
    <//>`;
}

export function Topics({ readOnly, isCutOff }) {
  const [topics, sizes] = [useData('topics'), useSizes()];
  const rows = topics.data?.map(it => ({ ...it, ...sizes.data?.byName.get(it.name) }));
  const isTiered = rows?.some(it => it.remoteBytes != null);
  const total = (name, show) => rows.every(it => it[name] == null) ? '–'
    : `${rows.some(it => it[name] == null) ? '≥ ' : ''}${show(rows.reduce((sum, it) => sum + Number(it[name] ?? 0), 0))}`;
  return html`
    <${Title}>Topics<//>
    ${rows?.length > 0 && html`
      <${Facts} of=${{
        Topics: count(rows.length), Partitions: total('partitions', count), 'Records/s': total('rate', rate),
        'Size before replication': sizes.data?.maySeeSizes === false ? 'needs Describe on the cluster' : total('sizeBytes', bytes),
        ...isTiered && { 'In the object store': bytes(rows.reduce((sum, it) => sum + Number(it.remoteBytes ?? 0), 0)) },
      }} />`}
    ${!readOnly && html`<${NewTopic} reload=${() => (topics.reload(), sizes.reload())} />`}
    ${!topics.error && sizes.error && html`<${Problem} words=${`the sizes are not current: ${sizes.error.message}`} />`}
    <${Loaded} from=${topics}>${() => html`
      <${Table} label="Topics" id=${it => it.name} find=${it => it.name} empty="There are no topics that you may see."
        rows=${rows.toSorted((a, b) => !trouble(a) - !trouble(b) || a.isInternal - b.isInternal)} columns=${[
          named('Topic', it => it.name, 'long', it => topicLink(it.name)),
          ['State', it => html`<${Verdict} problem=${trouble(it) || isCutOff && 'unknown'} otherwise="in sync" />`, 'short'],
          measure(isTiered ? 'Local size' : 'Size', it => it.sizeBytes, bytes),
          ...isTiered ? [measure('Remote size', it => it.remoteBytes, bytes)] : [],
          ['Records', it => `${it.records > 0 && it.policy?.includes('compact') ? '≤ ' : ''}${count(it.records)}`, 'number', it => it.records],
          measure('Records/s', it => it.rate, rate),
          measure('Partitions', it => it.partitions),
          measure('Replicas', it => it.replicas),
          named('Cleanup', it => it.policy),
        ]} />`}
    <//>`;
}

function Changes({ topic, partitions }) {
  const [partitionCount, { topicId }] = [partitions.length, partitions[0]];
  const ends = partitions.map(it => it.end);
  const records = partitions.some(it => it.start == null || it.end == null) ? 'an unknown number of records'
    : `up to ${plural(partitions.reduce((sum, it) => sum + (it.end - it.start), 0), 'record')}`;
  const change = (path, to, notice, body) => values =>
    post(path, { topic, topicId, ...values }, body).then(result => leave(to, notice(result)));
  const here = href('topic', { name: topic });
  return html`
    <div class="row">
      <${Confirm} action="Add partitions" question=${`Add partitions to ${topic}?`}
        onConfirm=${change('partitions', here, it => `The topic now has ${it.count} partitions.`)}>
        <p>The topic has ${plural(partitionCount, 'partition')}. With more, most keys go to another partition. Partitions cannot be removed.</p>
        <${Field} label="New total" name="count" type="number" min=${partitionCount + 1} required />
      <//>
      <${Confirm} action="Delete records" question=${`Delete records of ${topic}?`} typed=${topic}
        onConfirm=${change('delete-records', here, it => `Deleted records of ${plural(it.partitions, 'partition')}.`, JSON.stringify(ends))}>
        <p>The topic has ${records}, which cannot be restored. Records that arrive from now on stay, and so do the settings.</p>
        <${Field} label="Only in partition" name="partition" type="number" min="0" max=${partitionCount - 1} placeholder="all" />
        <${Field} label="Only below offset" name="below" inputmode="numeric" pattern="[0-9]+" placeholder="all" />
      <//>
      <${Confirm} action="Delete topic" question=${`Delete topic ${topic}?`} typed=${topic}
        onConfirm=${change('delete-topic', href('topics'), () => `Deleted topic ${topic}.`)}>
        <p>The topic has ${records}. They, its settings and its committed offsets are deleted. They cannot be restored.</p>
      <//>
    </div>`;
}

const replica = it => html`
  <div class=${it.isInSync ? '' : 'bad'}>broker\u00a0${it.id}: ${it.lag == null ? 'lag unknown' : `lag\u00a0${count(it.lag)}`}</div>`;

const Partitions = ({ topic, readOnly }) => html`
  <${Loaded} from=${useData('partitions', { topic })}>${rows => html`
    ${!readOnly && !internalTopics.includes(topic) && html`<${Changes} topic=${topic} partitions=${rows} />`}
    <${Table} label="Partitions" rows=${rows} columns=${[
      ['Partition', it => it.index],
      ['Leader', it => it.leader ?? html`<${Verdict} problem="none" />`],
      ['ISR', it => it.replicas.filter(one => one.isInSync).map(one => one.id).join(',\u00a0') || '–'],
      ['Replicas', it => it.replicas.map(replica), 'long'],
      ['First offset', it => offsetLink(topic, it.index, it.start), 'number'],
      ['High watermark', it => count(it.end), 'number'],
      measure('Records', it => it.start == null || it.end == null ? null : Math.max(0, it.end - it.start)),
    ]} />`}
  <//>`;

export function Topic({ parameters: { name, tab = 'partitions' }, readOnly }) {
  const tabs = {
    partitions: 'Partitions', messages: 'Messages', ...!readOnly && { produce: 'Produce' }, consumers: 'Consumers', settings: 'Settings',
  };
  return html`
    <${Title}>Topic ${name}<//>
    <${Tabs} label="Topic" tabs=${Object.entries(tabs).map(([to, text]) => [text, href('topic', { name, tab: to }), to === tab])} />
    ${tab === 'messages' ? html`<${Messages} topic=${name} readOnly=${readOnly} />`
      : tab === 'produce' && !readOnly ? html`<${Produce} topic=${name} />`
      : tab === 'settings' ? html`<${Settings} of=${{ topic: name }} readOnly=${readOnly} />`
      : tab === 'consumers' ? html`<${Consumers} topic=${name} />`
      : html`<${Partitions} topic=${name} readOnly=${readOnly} />`}`;
}
