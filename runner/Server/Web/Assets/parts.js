// The components that all pages share. Values become text nodes, never markup.
import { h, htm } from './vendor.js';
import { query, useWork } from './api.js';

export const html = htm.bind(h);

export const schemaTypes = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON\u00a0Schema' };

export const count = number => (typeof number === 'string' ? BigInt(number) : number)?.toLocaleString('en') ?? '–';

export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

export const time = ms => (ms ?? -1) < 0 ? '–' : new Date(ms).toJSON()?.replace('T', ' ').replace('Z', '') ?? `${ms}`;

export function bytes(number) {
  const power = Math.min(4, Math.floor(Math.log2(number || 1) / 10));
  return number == null ? '–' : `${(number / 1024 ** power).toFixed(power ? 1 : 0)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

const timeUnits = [['year', 31_536_000_000], ['day', 86_400_000], ['hour', 3_600_000], ['minute', 60_000], ['second', 1000]];

export function duration(ms) {
  const [unit, size] = timeUnits.find(it => ms >= it[1]) ?? [];
  return ms == null ? '–' : unit ? plural(Number((ms / size).toFixed(1)), unit) : `${Math.max(0, ms)} ms`;
}

export const listed = (items, max, separator = ', ') => items.length === 0 ? '–'
  : [items.slice(0, max).map((it, index) => [index > 0 && separator, it]), items.length > max && ` and ${count(items.length - max)} more`];

// Splits each line at its first equals sign.
export const pairs = text => text.split(/\r?\n/).filter(line => line.trim()).map(line => line.split('='))
  .map(([name, ...rest]) => [name, rest.join('=')]);

const sentence = text => `${text[0].toUpperCase()}${text.slice(1).replace(/\.?$/, /[?.]$/.test(text) ? '$&' : '.')}`;

export const href = (page, parameters = {}) => `#/${page}?${query(parameters)}`;

export const topicLink = name => html`<a href=${href('topic', { name })}>${name}</a>`;

export const offsetLink = (name, partition, offset) =>
  offset == null ? '–' : html`<a href=${href('topic', { name, tab: 'messages', partition, offset })}>${count(offset)}</a>`;

// Opens a page after a change, with a notice at its top.
export function leave(to, notice) {
  history.replaceState(null, '', to);
  dispatchEvent(new CustomEvent('hashchange', { detail: notice }));
}

// Marks a word of the console, so that it cannot be taken for a user's text.
export const Tag = ({ children }) => html`<span class="tag">${children}</span>`;

export const Facts = ({ of }) => html`
  <dl>${Object.entries(of).map(([name, value]) => value && html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;

export const Title = ({ children }) => html`<h1 tabindex="-1">${children}</h1>`;

export const Verdict = ({ problem, otherwise }) =>
  html`<span class=${problem ? 'bad' : 'good'}>${problem || otherwise}</span>`;

export const Problem = ({ words, fix }) =>
  html`<div class="problem" role="alert"><strong>${sentence(words)}</strong>${fix && sentence(fix)}</div>`;

export const Tabs = ({ label, tabs }) => html`
  <nav aria-label=${label}>
    ${tabs.map(([text, to, isOpen]) => html`<a href=${to} aria-current=${isOpen ? 'page' : undefined}>${text}</a>`)}
  </nav>`;

// Shows the result of useData. After an error, the last data stays, marked as old.
export const Loaded = ({ from: { data, error }, children: show }) => html`
  ${error && html`<${Problem} words=${error.message} fix=${data && 'The data below is from an earlier request'} />`}
  ${data ? show(data) : !error && html`<p class="quiet" aria-busy="true">Loading…</p>`}`;

// Shows the progress or the result of useWork.
export const Outcome = ({ of: { text, error, isBusy } }) => html`
  <p role="status" aria-busy=${!!isBusy}>${text ?? (isBusy ? 'Working…' : '')}</p>
  ${error && html`<${Problem} words=${error.message} />`}`;

export const Field = ({ label, as = 'input', wide, ...rest }) =>
  html`<label class=${wide && 'wide'}>${label}<${as} ...${rest} /></label>`;

export const Check = ({ label, ...rest }) => html`<label class="check"><input type="checkbox" ...${rest} />${label}</label>`;

// The options are an object with the text of each value, or a list of texts or of [value, text].
export const Choice = ({ options, ...rest }) => html`
  <${Field} as="select" ...${rest}>
    ${(Array.isArray(options) ? options : Object.entries(options)).map(it => Array.isArray(it) ? it : [it, it])
      .map(([value, text]) => html`<option value=${value}>${text}</option>`)}
  <//>`;

// Calls onValues with the named fields and the form. While its work runs, it ignores a second submission.
// The outcome of the work goes when a field changes, because it is about the earlier values.
export const Form = ({ onValues, onInput, work, children, ...rest }) => html`
  <form ...${rest} onInput=${event => {
    work?.isBusy || work?.stop();
    onInput?.(event);
  }} onSubmit=${event => {
    event.preventDefault();
    work?.isBusy || onValues(Object.fromEntries(new FormData(event.target, event.submitter)), event.target);
  }}>${children}</form>`;

// A folded form above a list. onValues returns the text of the outcome.
export function Addition({ title, action, onValues, children }) {
  const work = useWork();
  return html`
    <details>
      <summary>${title}</summary>
      <${Form} work=${work} onValues=${(values, form) => work.start(() => onValues(values, form))}>
        ${children}
        <button class="main">${action}</button>
      <//>
      <${Outcome} of=${work} />
    </details>`;
}
