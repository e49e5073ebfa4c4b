// Searching, following, copying and exporting the records of a topic.
import { useEffect, useRef, useState } from './vendor.js';
import { get, newId, pause, place, remember, url, useParameter, useWork } from './api.js';
import { Jobs, useJobs } from './jobs.js';
import { Choice, count, Field, Form, html, offsetLink, Outcome, plural, Problem, time } from './parts.js';
import { Preview, Record, views } from './record.js';
import { Table } from './table.js';

const pageRecords = 100;
const tailRecords = 500;
const retryMs = 3000;

const msOf = text => text ? Date.parse(`${text}Z`) : undefined;

// The last millisecond of that second. A browser leaves out the seconds if they are zero.
const endOf = text => text ? msOf(text) + (text.includes('.') ? 0 : 999) : undefined;

// Says what a slice lacks. The notes of earlier slices stay true, except in a live tail.
const notesOf = ({ result, depth, uncommitted }) => [
  depth && `Newest reads the last ${plural(depth, 'offset')} of each partition. Search reads all.`,
  result?.isCut && 'The records are large, so fewer of them are shown.',
  result?.outage && `Some records are neither decoded nor searched as JSON: ${result.outage}.`,
  uncommitted.length > 0 && `An open transaction hides the last records of partition ${uncommitted.join(', ')}.`,
].filter(Boolean);

const slowed = slice => slice.throttleMs > 0 && slice.left > 0 ? ' Your quota slows this down.' : '';

const stopped = text => `Stopped. ${text?.match(/[\d,]+ records? shown, [\d,]+ read/)?.[0].concat('.') ?? ''}`;

function useSearch() {
  const [state, setFound] = useState({});
  const { notes = [], skipped } = state;
  const search = useWork();

  // Reads slice after slice, until a page is full. A live tail never ends.
  const read = (wanted, cursor, before = []) => search.start(async (signal, report) => {
    let [found, scanned, told, floorMs] = [before, 0, cursor ? notes : [], -Infinity];
    let [large, firstCursor] = [cursor && skipped];
    const [isTail, isNewest] = [wanted.from === 'tail', wanted.from === 'newest'];
    while (!signal.aborted) {
      const slice = await get('messages', { ...wanted, cursor }, signal).catch(error => {
        if (!isTail || !cursor || error.status < 422) {
          throw error;
        }
        report(`Trying again: ${error.message}`);
      });
      if (!slice) {
        await pause(retryMs);
        continue;
      }
      const more = slice.result.records;
      // A slice that was cut lacks records below its last one, so older ones of other slices would hide a gap.
      floorMs = slice.result.isCut ? Math.max(floorMs, more.at(-1).timestamp) : floorMs;
      found = isTail ? [...more.toReversed(), ...found].slice(0, tailRecords)
        : isNewest ? [...more, ...found].filter(it => it.timestamp >= floorMs)
          .sort((a, b) => b.timestamp - a.timestamp).slice(0, pageRecords)
        : [...found, ...more];
      [cursor, scanned] = [slice.cursor, scanned + slice.scanned];
      firstCursor ??= cursor;
      told = [...new Set([...isTail ? [] : told, ...notesOf(slice)])];
      if (slice.result.skipped > 0) {
        large = { total: (large?.total ?? 0) + slice.result.skipped, first: large?.first ?? slice.result.firstSkipped };
      }
      const hasRest = slice.left > 0;
      signal.aborted || setFound({
        cursor, firstCursor, isTail, records: found, unavailable: slice.unavailable, skipped: large, firstNew: before.length,
        notes: isNewest && hasRest ? [...told, 'Newer records may not have been read yet.'] : told,
        rest: hasRest && !isTail && !isNewest && { wanted, cursor },
      });
      const text = `${plural(found.length, 'record')} shown, ${count(scanned)} read${hasRest ? `, ${count(slice.left)} to go` : ''}.`;
      if (!isTail && (!hasRest || (!isNewest && found.length - before.length >= pageRecords))) {
        return text;
      }
      report(`${isTail ? 'Following. ' : ''}${text}${slowed(slice)}`);
      await pause(Math.max(slice.throttleMs, isTail ? hasRest ? 250 : 1000 : 0));
    }
  });
  return { ...search, ...state, read, clear: () => setFound({}) };
}

// The offsets that a live tail has read between two of its cursors, as a cursor.
function followed(first, last) {
  const [[firstId, ...starts], [id, ...ends]] = [first, last].map(cursor => cursor.split(',').map(it => it.split(':')));
  const startOf = partition => (`${firstId}` === `${id}` && starts.find(it => it[0] === partition)?.[1]) || 0;
  return [id, ...ends.filter(it => it[0]).map(([partition, next]) => `${partition}:${startOf(partition)}:${next}`)].join(',');
}

// Exports or copies the records that match the filter. After a live tail, these are only the ones that it has read.
function Transfer({ filter: fields, search, readOnly }) {
  const copying = useWork();
  const exporting = useWork();
  const copies = useJobs(fields.topic, 'copy');
  const { firstCursor, cursor, isTail } = search;
  const filter = isTail ? { ...fields, from: 'cursor', cursor: followed(firstCursor, cursor) } : { ...fields, cursor: cursor?.split(',')[0].concat(',') };
  const job = useRef();
  useEffect(() => (copying.isBusy || copying.stop(), exporting.stop()), [fields]);
  const copy = ({ to }, form) => copying.start(async () => {
    await copies.start('copy', { ...filter, to, job: job.current });
    form.reset();
  });

  // A browser cancels a refused download without showing the reason.
  const download = event => {
    event.preventDefault();
    const link = event.currentTarget.cloneNode();
    exporting.start(async signal => {
      const checked = await get('exportable', filter, signal);
      link.click();
      return notesOf(checked).join(' ');
    });
  };
  return html`
    ${cursor && html`
      <details>
        <summary>Export ${readOnly ? '' : 'or copy '}${isTail ? 'the matches of this live tail' : 'all matches in the topic, also those not shown'}</summary>
        <p><a href=${url('api/export', filter)} download=${`${filter.topic}.jsonl`} onClick=${download}>Export as JSON lines</a></p>
        <${Outcome} of=${exporting} />
        ${!readOnly && html`
          <${Form} work=${copying} onValues=${copy} onInput=${() => job.current = newId()}>
            <${Field} label="Copy to topic" name="to" required />
            <button>Copy</button>
          <//>
          <${Outcome} of=${copying} />`}
      </details>`}
    <${Jobs} of=${copies} />`;
}

function SearchForm({ given, search, onValues }) {
  const field = (label, name, rest) => html`<${Field} label=${label} name=${name} defaultValue=${given[name]} ...${rest} />`;
  const submit = (values, form) => {
    // Newest and a live tail choose their own start.
    form.elements.offset.value = values.show === 'oldest' ? values.offset.replace(/\D/g, '') : '';
    form.elements.last.value = values.show === 'tail' ? '' : values.last.replace(/\D/g, '');
    onValues({ ...values, offset: form.elements.offset.value, last: form.elements.last.value });
  };
  return html`
    <${Form} onValues=${submit} class="search">
      ${field('Key contains', 'key')}
      ${field('Value contains', 'value')}
      ${field('Header', 'header', { placeholder: 'name=text' })}
      ${field('Partition', 'partition', { type: 'number', min: 0, placeholder: 'all' })}
      ${field('From offset', 'offset', { inputmode: 'numeric', pattern: '[0-9, ]+', placeholder: 'oldest' })}
      ${field('To offset', 'last', { inputmode: 'numeric', pattern: '[0-9, ]+', placeholder: 'newest' })}
      <div class="row wide">
        ${field('From (UTC)', 'since', { type: 'datetime-local', step: 1 })}
        ${field('Until (UTC)', 'until', { type: 'datetime-local', step: 1 })}
        <button class="main" name="show" value="oldest">Search</button>
        <button name="show" value="newest">Newest</button>
        <button name="show" value="tail">Live tail</button>
        ${search.isBusy && html`<button type="button" onClick=${() => search.stop(stopped)}>Stop</button>`}
      </div>
    <//>`;
}

function Found({ search, filter }) {
  const { records, rest, unavailable = [], notes = [], skipped, firstNew } = search;
  const [keyView, setKeyView] = useParameter('keys');
  const [valueView, setValueView] = useParameter('values');
  const [keys, values] = [{ view: keyView, wanted: filter.key }, { view: valueView, wanted: filter.value }];
  const isSought = it => `${it.offset}` === filter.from;
  const more = rest && html`<button onClick=${() => search.read(rest.wanted, rest.cursor, records)}>Find more</button>`;
  const empty = search.isBusy ? '' : rest || skipped || notes.length + unavailable.length > 0 ? 'None of the records read matches.'
    : `There are no such records${filter.from ? ` at offset ${filter.from} or above` : ''}.`;
  return html`
    <div class="row">
      <div><${Outcome} of=${search} /></div>
      ${more}
      <div class="actions">
        <${Choice} label="Show keys as" options=${views} value=${keyView} onInput=${event => setKeyView(event.target.value)} />
        <${Choice} label="Show values as" options=${views} value=${valueView} onInput=${event => setValueView(event.target.value)} />
      </div>
    </div>
    ${unavailable.length > 0 && html`<${Problem} words=${`Left out for lack of a leader: partition ${unavailable.join(', ')}`} />`}
    ${skipped && html`<${Problem} words=${`${plural(skipped.total, 'record')} left out: ${skipped.first}`} />`}
    ${notes.map(note => html`<p class="quiet">${note}</p>`)}
    ${filter.from && records?.length > 0 && !records.some(isSought) && html`
      <p class="quiet">Offset ${filter.from} has no matching record, so the list begins above it.</p>`}
    ${records && html`
      <${Table} label="Records" kind="records" rows=${records} id=${it => `${it.partition} ${it.offset} ${it.timestamp}`}
        shownRow=${firstNew} empty=${empty} columns=${[
          ['Key', it => html`<${Preview} record=${it} name="key" ...${keys} />`, 'key'],
          ['Value', it => html`<${Record} record=${it} keys=${keys} values=${values} startsOpen=${isSought(it)} />`, 'value'],
          ['Partition', it => it.partition, 'number'],
          ['Offset', it => offsetLink(it.topic, it.partition, it.offset), 'number', it => it.offset],
          ['Time (UTC)', it => time(it.timestamp), 'number', it => it.timestamp],
        ]} />`}
    ${more && html`<div class="row">${more}</div>`}`;
}

export function Messages({ topic, readOnly }) {
  const [given] = useState(place().parameters);
  const [filter, setFilter] = useState({ topic });
  const search = useSearch();
  const begin = ({ show = 'newest', key, value, header, partition, offset, last, since, until }) => {
    const next = { topic, key, value, header, partition, from: offset, last, since: msOf(since), until: endOf(until) };
    setFilter(next);
    search.clear();
    search.read({ ...next, from: offset || show });
  };
  useEffect(() => begin(given), []);
  return html`
    <${SearchForm} given=${given} search=${search} onValues=${values => (remember(values), begin(values))} />
    <${Transfer} filter=${filter} search=${search} readOnly=${readOnly} />
    <${Found} search=${search} filter=${filter} />`;
}
