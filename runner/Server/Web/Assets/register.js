// The form that checks and registers a schema.
import { useRef, useState } from './vendor.js';
import { registry, useWork } from './api.js';
import { formatted } from './code.js';
import { Choice, Field, Form, href, html, leave, Outcome, pairs, Problem, schemaTypes } from './parts.js';

const referencesOf = text => pairs(text).map(([name, target]) => {
  const [, subject, version] = target.trim().match(/^(.+):(\d+)$/) ?? [];
  if (!subject) {
    throw new Error(`write the reference ${name} as name=subject:version`);
  }
  return { name: name.trim(), subject, version: Number(version) };
});

function Draft({ from }) {
  const [schemaType, setType] = useState(from?.schemaType ?? 'AVRO');
  const [reasons, setReasons] = useState([]);
  const work = useWork();
  const isChecking = useRef();
  const submit = ({ subject = from.subject, schema, references, registers }) => work.start(async signal => {
    isChecking.current = !registers;
    setReasons([]);
    const [path, body] = [`/subjects/${encodeURIComponent(subject)}`, { schema, schemaType, references: referencesOf(references) }];
    if (!registers) {
      const verdict = await registry('POST', `/compatibility${path}/versions`, { verbose: true }, body);
      if (verdict.messages[0]?.startsWith('Invalid schema')) {
        throw new Error(verdict.messages[0]);
      }
      signal.aborted || setReasons(verdict.messages);
      return verdict.is_compatible ? 'The schema is compatible.' : 'The schema is not compatible.';
    }
    await registry('POST', `${path}/versions`, {}, body);
    const { id, version } = await registry('POST', path, {}, body);
    leave(href('subject', { name: subject, version }), `The schema is version ${version}, with the id ${id}.`);
  });
  return html`
    <${Form} work=${work} onValues=${submit} onInput=${() => (isChecking.current && work.stop(), setReasons([]))}>
      ${!from && html`<${Field} label="Subject" name="subject" class="broad" placeholder="orders-value" required />`}
      <${Choice} label="Format" options=${schemaTypes} value=${schemaType} onInput=${event => setType(event.target.value)} />
      <${Field} label="Schema" name="schema" as="textarea" rows="10" spellcheck=${false} required wide
        defaultValue=${from && formatted(from.schema)} />
      <${Field} label="References, one name=subject:version on each line" name="references" as="textarea" rows="2" wide
        defaultValue=${from?.references?.map(it => `${it.name}=${it.subject}:${it.version}`).join('\n')} />
      <button>Check</button>
      <button class="main" name="registers" value="1">Register</button>
    <//>
    <${Outcome} of=${work} />
    ${reasons.map(it => html`<${Problem} words=${it} />`)}`;
}

// With `from`, the form begins with that version of a subject.
export const Register = ({ from }) => html`
  <details>
    <summary>Register ${from ? 'a new version' : 'a schema'}</summary>
    <${Draft} from=${from} />
  </details>`;
