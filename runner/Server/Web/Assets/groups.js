// The list of groups, and the page of one group with its lag and the reset of its offsets.
import { uPlot, useEffect, useRef, useState } from './vendor.js';
import { get, post, useData, useWork } from './api.js';
import { Confirm } from './confirm.js';
import {
  Choice, count, Field, Form, href, html, leave, listed, Loaded, offsetLink, Outcome, plural, Problem, Title, topicLink,
} from './parts.js';
import { measure, named, Table } from './table.js';

const lagsRefreshMs = 5000;
const samplesMax = 1200;
const chartHeight = 200;

// The times and the lags of each group that this tab has shown.
const histories = new Map();

const groupColumns = [
  named('Group', it => it.id, 'long', it => html`<a href=${href('group', { id: it.id })}>${it.id}</a>`),
  measure('Lag', it => it.lag),
  measure('Members', it => it.members),
  named('State', it => it.state),
];

const Unread = ({ unknown, problem }) => unknown > 0 && html`<${Problem} words=${`${plural(unknown, 'group')} could not be read`} fix=${problem} />`;

// The lags load apart from the names, because they wait for every coordinator and leader.
export function Groups() {
  const [names, lags] = [useData('groups'), useData('lags', {}, lagsRefreshMs)];
  const byId = new Map(lags.data?.groups.map(it => [it.id, it]));
  return html`
    <${Title}>Groups<//>
    <${Loaded} from=${names}>${({ groups, warning }) => html`
      ${warning && html`<${Problem} words=${warning} />`}
      ${!names.error && lags.error && html`<${Problem} words=${`the lags are not current: ${lags.error.message}`} />`}
      <${Unread} ...${lags.data} />
      <${Table} label="Groups" rows=${groups.map(it => ({ topics: [], ...byId.get(it.id), ...it }))} id=${it => it.id}
        find=${it => [it.id, ...it.topics].join(' ')} empty="There are no groups that you may see." columns=${[
          ...groupColumns,
          named('Protocol', it => it.type),
          ['Topics', it => listed(it.topics.map(topicLink), 3), 'long'],
        ]} />`}
    <//>`;
}

export const Consumers = ({ topic }) => html`
  <${Loaded} from=${useData('lags', { topic }, lagsRefreshMs)}>${lags => html`
    ${lags.warning && html`<${Problem} words=${lags.warning} />`}
    <${Unread} ...${lags} />
    <${Table} label="Consumers" rows=${lags.groups} id=${it => it.id} columns=${groupColumns}
      empty="No group that you may see reads this topic." />`}
  <//>`;

// Null if the end of a partition is unknown, because the sum would be too small.
const lagOf = ({ partitions }) =>
  partitions.some(it => it.end == null) ? null : partitions.reduce((sum, it) => sum + Math.max(0, it.lag ?? 0), 0);

function LagChart({ id, group }) {
  const box = useRef();
  const chart = useRef();
  useEffect(() => {
    const element = box.current;
    const axis = { stroke: () => getComputedStyle(element).color, grid: { stroke: '#8883' }, ticks: { show: false } };
    chart.current = new uPlot({
      width: element.clientWidth,
      height: chartHeight,
      legend: { show: false },
      cursor: { show: false },
      scales: {
        x: { range: ({ data: [times] }) => times.length ? [times[0], Math.max(times.at(-1), times[0] + 60)] : [0, 60] },
        y: { range: (_, low, high) => [0, Math.max(10, 1.1 * high)] },
      },
      tzDate: seconds => uPlot.tzDate(new Date(seconds * 1000), 'Etc/UTC'),
      axes: [{ ...axis, space: 90, values: '{HH}:{mm}:{ss}' }, { ...axis, size: 80 }],
      series: [{}, { stroke: '#4c86e8', fill: '#4c86e833', width: 2, points: { show: (it) => it.data[0].length < 20 } }],
    }, [[], []], element);
    const resizing = new ResizeObserver(() => chart.current.setSize({ width: element.clientWidth, height: chartHeight }));
    resizing.observe(element);
    const scheme = matchMedia('(prefers-color-scheme: dark)');
    scheme.onchange = () => chart.current.redraw();
    return () => {
      scheme.onchange = null;
      resizing.disconnect();
      chart.current.destroy();
    };
  }, []);
  useEffect(() => {
    const samples = [...histories.get(id) ?? [], [Date.now() / 1000, lagOf(group)]].slice(-samplesMax);
    histories.set(id, samples);
    chart.current.setData([samples.map(it => it[0]), samples.map(it => it[1])]);
  }, [group]);
  return html`<div class="chart" ref=${box} role="img" aria-label=${`Lag over time, now ${count(lagOf(group))}`} />`;
}

const targets = { earliest: 'earliest', latest: 'latest', time: 'a time', offset: 'an offset', shift: 'a shift' };

function Reset({ id, isActive, reload }) {
  const [to, setTo] = useState('earliest');
  const [plan, setPlan] = useState();
  const work = useWork();
  const previewButton = useRef();
  const preview = ({ topic, value }) => work.start(async signal => {
    setPlan();
    const found = await get('reset', { group: id, topic, to, value: to === 'time' ? Date.parse(`${value}Z`) : value }, signal);
    signal.aborted || setPlan(found);
    return 'Nothing has been changed yet.';
  });
  const applying = useWork();
  const apply = () => applying.isBusy || applying.start(async () => {
    work.stop();
    const { changed } = await post('reset', { group: id }, JSON.stringify(plan));
    previewButton.current?.focus();    // the pressed button disappears
    setPlan();
    reload();
    return `Reset ${plural(changed, 'offset')}.`;
  });
  return html`
    <h2>Reset offsets</h2>
    ${isActive && html`<p class="quiet">Stop the group's consumers before you apply a reset.</p>`}
    <${Form} work=${work} onValues=${values => (applying.isBusy || applying.stop(), preview(values))}
      onInput=${() => (work.stop(), setPlan())}>
      <${Field} label="Topic" name="topic" placeholder="all of the group" />
      <${Choice} label="Reset to" options=${targets} value=${to} onInput=${event => setTo(event.target.value)} />
      ${to === 'time' && html`<${Field} label="Time (UTC)" name="value" type="datetime-local" step="1" required />`}
      ${to === 'offset' && html`<${Field} label="Offset" name="value" type="number" min="0" required />`}
      ${to === 'shift' && html`<${Field} label="Records" name="value" type="number" required />`}
      <button ref=${previewButton}>Preview</button>
    <//>
    <${Outcome} of=${applying.isBusy || applying.text || applying.error ? applying : work} />
    ${plan && html`
      <${Table} label="Preview" rows=${plan} empty="The group has no offsets. Name a topic." columns=${[
        ['Topic', it => it.topic],
        ['Partition', it => it.partition, 'number'],
        ['Now', it => count(it.committed), 'number'],
        ['New', it => count(it.offset), 'number'],
      ]} />
      ${plan.length > 0 && html`<div class="row"><button class="main" onClick=${apply}>Apply these offsets</button></div>`}`}`;
}

const kinds = { share: 'Share group', streams: 'Streams group' };

const topicsColumn = (name, of) => [name, it => listed(of(it).map(topicLink), 5), 'long'];

const Topology = ({ subtopologies, tasks }) => html`
  <h2>Topology</h2>
  <${Table} label="Topology" rows=${subtopologies ?? []} empty="The topology is not ready. Check that its source topics exist." columns=${[
    ['Subtopology', it => it.id],
    topicsColumn('Reads', it => it.sources),
    topicsColumn('Repartitions to', it => it.sinks),
    topicsColumn('Changelogs', it => it.changelogs),
  ]} />
  <h2>Tasks</h2>
  <${Table} label="Tasks" rows=${tasks} empty="No member runs tasks." columns=${[
    ['Client', it => it.clientId, 'long'],
    ['Active', it => it.active.join(', '), 'long'],
    ['Standby', it => it.standby.join(', '), 'long'],
    ['Process', it => it.processId, 'long'],
  ]} />`;

export function Group({ parameters: { id }, readOnly }) {
  const described = useData('group', { group: id });
  const isShare = described.data?.type === 'share';
  return html`
    <${Title}>Group ${id}<//>
    <${Loaded} from=${described}>${group => html`
      <p>${kinds[group.type] && `${kinds[group.type]}. `}${group.state}, with ${plural(group.members.length, 'member')}. Broker ${group.coordinator} coordinates it.</p>
      ${group.deadLetterTopic && html`<p>Failed records go to the dead-letter topic ${topicLink(group.deadLetterTopic)}.</p>`}
      ${!readOnly && html`
        <${Confirm} action="Delete group" question=${`Delete group ${id}?`}
          onConfirm=${() => post('delete-group', { group: id }).then(() => leave(href('groups'), `Deleted group ${id}.`))}>
          <p>${isShare
            ? "Its start offsets and acknowledgements are deleted. A later member starts where the group's share.auto.offset.reset says."
            : 'Its committed offsets are deleted. A consumer that joins later starts where its auto.offset.reset says.'}</p>
        <//>`}
      <h2>Lag: ${lagOf(group) == null ? 'unknown' : plural(lagOf(group), 'record')}</h2>
      <${LagChart} id=${id} group=${group} />
      <p class="quiet">The chart records while this page is open. Times are in UTC.</p>
      <h2>Offsets</h2>
      <${Table} label="Offsets" rows=${group.partitions} empty="The group has no offsets." columns=${[
        named('Topic', it => it.topic, 'long', it => topicLink(it.topic)),
        ['Partition', it => it.partition, 'number'],
        measure('Lag', it => it.lag),
        [isShare ? 'Start' : 'Committed', it => offsetLink(it.topic, it.partition, it.committed), 'number'],
        ['End', it => count(it.end), 'number'],
        isShare ? ['Clients', it => listed(it.clients, 3), 'long'] : named('Client', it => it.member),
      ]} />
      ${group.tasks && html`<${Topology} ...${group} />`}
      <h2>Members</h2>
      <${Table} label="Members" rows=${group.members} empty="The group has no members." columns=${[
        ['Client', it => it.clientId],
        ['Host', it => it.host],
        ['Partitions', it => it.partitions, 'number'],
        ['Member id', it => it.id, 'long'],
      ]} />
      ${!readOnly && html`<${Reset} id=${id} isActive=${group.members.length > 0} reload=${described.reload} />`}`}
    <//>`;
}
