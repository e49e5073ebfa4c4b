// The settings of a topic or a broker, with their documentation.
import { useState } from './vendor.js';
import { post, useData, useWork } from './api.js';
import { Question } from './confirm.js';
import { bytes, duration, Field, Form, html, Loaded, Outcome } from './parts.js';
import { Table } from './table.js';

const sources = {
  DEFAULT_CONFIG: 'default', DYNAMIC_TOPIC_CONFIG: 'set for this topic', DYNAMIC_BROKER_CONFIG: 'set for this broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'set for all brokers', STATIC_BROKER_CONFIG: 'set at the start',
};

const unitsMs = { ms: 1, seconds: 1000, minutes: 60_000, hours: 3_600_000 };

// The value in a unit that people read, if the name tells its unit.
function meaning(name, value) {
  const unitMs = unitsMs[name.match(/\.(ms|seconds|minutes|hours)$/)?.[1]];
  return value === '9223372036854775807' || (value === '-1' && name.includes('retention')) ? 'no limit'
    : !/^\d+$/.test(value) ? ''
    : unitMs ? value * unitMs >= 1000 && duration(value * unitMs)
    : /\.(bytes|buffer\.size)$/.test(name) && value >= 1024 && bytes(Number(value));
}

function Value({ setting, of, readOnly, reload }) {
  const [draft, setDraft] = useState();
  const isOpen = draft !== undefined;
  const work = useWork();
  const [question, setQuestion] = useState();
  const isOfAll = !of.topic && setting.source === 'DYNAMIC_DEFAULT_BROKER_CONFIG';
  const isOwn = setting.source === (of.topic ? 'DYNAMIC_TOPIC_CONFIG' : 'DYNAMIC_BROKER_CONFIG');
  const save = ({ value, removes }) => {
    const target = { ...removes && isOfAll ? { broker: 'all' } : of, topicId: setting.topicId, name: setting.name };
    const send = confirmed => post('settings', { ...target, confirmed }, removes ? '' : value).then(reload).then(() => 'Saved.');
    // With this status the node asks for a confirmation, and says which records would go.
    const ask = error => error.status !== 409 ? Promise.reject(error)
      : setQuestion({ loss: error.message, onConfirm: () => send(true).then(text => work.start(async () => text)) });
    work.start(() => send().catch(ask));
  };
  return html`
    <code>${setting.isSensitive ? '(hidden)' : setting.value ?? '(none)'}</code>${' '}
    ${!readOnly && !setting.isReadOnly && html`
      <button aria-label=${`Change ${setting.name}`} aria-expanded=${isOpen}
        onClick=${() => setDraft(isOpen ? undefined : setting.value ?? '')}>Change</button>`}
    <div class="quiet">${[meaning(setting.name, setting.value), sources[setting.source] ?? setting.source].filter(Boolean).join(', ')}</div>
    ${isOpen && html`
      <${Form} work=${work} onValues=${save}>
        <${Field} label=${['New value', meaning(setting.name, draft)].filter(Boolean).join(': ')}
          value=${draft} onInput=${event => setDraft(event.target.value)}
          name="value" required type=${setting.isSensitive ? 'password' : undefined} />
        <button class="main">Save</button>
        ${(isOwn || isOfAll) && html`<button name="removes" value="1" formnovalidate>Use default${isOfAll ? ' on all brokers' : ''}</button>`}
      <//>
      <${Outcome} of=${work} />`}
    ${question && html`
      <${Question} action="Change and delete" question=${`Change ${setting.name}?`} typed=${of.topic ?? setting.name}
        onConfirm=${question.onConfirm} onClose=${() => setQuestion()}>
        <p>${question.loss} Deleted records cannot be restored.</p>
      <//>`}`;
}

export function Settings({ of, readOnly }) {
  const settings = useData('settings', of);
  return html`
    <${Loaded} from=${settings}>${rows => html`
      <${Table} label="Settings" id=${it => it.name} find=${it => `${it.name} ${it.documentation}`}
        rows=${rows.toSorted((a, b) => a.isDefault - b.isDefault)} columns=${[
          ['Setting', it => html`<code>${it.name}</code><div class="quiet">${it.documentation}</div>`, 'long'],
          ['Value', it => html`<${Value} setting=${it} of=${of} readOnly=${readOnly} reload=${settings.reload} />`, 'long'],
        ]} />`}
    <//>`;
}
