// Producing and importing records.
import { useEffect, useRef, useState } from './vendor.js';
import { get, newId, post, useWork } from './api.js';
import { Jobs, useJobs } from './jobs.js';
import { Check, Choice, count, Field, Form, html, Outcome, pairs, plural } from './parts.js';

const doubleClickMs = 1000;

// Offers the subject that Kafka's serializers use by default, if it exists.
function Encoding({ topic, part }) {
  const [subject, setSubject] = useState();
  const [isProtobuf, setProtobuf] = useState(false);
  const usual = `${topic}-${part}`;
  useEffect(() => {
    // Without a registry, records are produced as text.
    get('/subjects', { subjectPrefix: usual }).then(all => all.includes(usual) && setSubject(typed => typed ?? usual), () => {});
  }, []);
  useEffect(() => {
    // Producing reports a wrong subject.
    subject && get(`/subjects/${encodeURIComponent(subject)}/versions/latest`).catch(() => ({}))
      .then(it => setProtobuf(it.schemaType === 'PROTOBUF'));
  }, [subject]);
  return html`
    <${Field} label=${`Subject of the ${part}`} name=${`${part}Subject`} class="broad" placeholder="none: plain text"
      defaultValue=${subject} onChange=${event => setSubject(event.target.value)} />
    ${subject && isProtobuf && html`<${Field} label="Protobuf message" name=${`${part}Message`} placeholder="the first" />`}`;
}

async function encoded(part, text, form) {
  const [subject, message] = [form[`${part}Subject`], form[`${part}Message`]];
  if (text == null || !subject) {
    return { [part]: text ?? null };
  }
  const { base64 } = await post('encode', { subject, message }, text).catch(error => {
    throw new Error(`the ${part} was not encoded: ${error.message}`);
  });
  return { [`${part}Base64`]: base64 };
}

export function Produce({ topic }) {
  const [isTombstone, setTombstone] = useState(false);
  const sending = useWork();
  const importing = useWork();
  const imports = useJobs(topic, 'import');
  const last = useRef({});
  const produce = ({ key, value, partition, headers, ...form }) => sending.start(async () => {
    const line = JSON.stringify({
      ...await encoded('key', key || null, form),
      ...await encoded('value', isTombstone ? null : value, form),
      partition: partition ? Number(partition) : null,
      headers: pairs(headers).map(([name, text]) => ({ key: name, value: text })),
    });
    // The same record keeps its id in a double click, and until the node has answered.
    const isRepeated = last.current.line === line && !(performance.now() - last.current.answeredAt > doubleClickMs);
    const attempt = last.current = { line, job: isRepeated ? last.current.job : newId() };
    const onAnswer = () => attempt.answeredAt = performance.now();
    const { stored } = await post('messages', { topic, partitions: 'keep', job: attempt.job, form: true }, line).catch(error => {
      error.status && onAnswer();
      throw error.job?.refused.length ? new Error(error.job.refused[0].replace(/^line 1: /, '')) : error;
    });
    onAnswer();
    return `Stored ${plural(stored, 'record')}.`;
  });
  const importId = useRef();
  const upload = ({ file, partitions }, form) => importing.start(async signal => {
    const { importBytesMax } = await get('about', {}, signal);
    if (file.size > importBytesMax) {
      throw new Error(`the file has more than ${count(importBytesMax)} bytes. Use: testbed produce --json --topic ${topic} < FILE`);
    }
    await imports.start('messages', { topic, partitions, job: importId.current }, file);
    form.elements.file.value = '';
  });
  return html`
    <${Form} work=${sending} onValues=${produce}>
      <${Field} label="Key" name="key" class="broad" placeholder="none" />
      <${Encoding} topic=${topic} part="key" />
      <${Field} label="Partition" name="partition" type="number" min="0" placeholder="by key" />
      <${Field} label="Value" name="value" as="textarea" rows="5" disabled=${isTombstone} placeholder="text, or JSON for a subject" wide />
      <${Encoding} topic=${topic} part="value" />
      <${Check} label="Tombstone: no value" checked=${isTombstone} onInput=${event => setTombstone(event.target.checked)} />
      <${Field} label="Headers, one name=value on each line" name="headers" as="textarea" rows="2" wide />
      <button class="main">Produce</button>
    <//>
    <${Outcome} of=${sending} />
    <h2>Import</h2>
    <${Form} work=${importing} onValues=${upload} onInput=${() => importId.current = newId()}>
      <${Field} label="JSON lines, as an export has them" name="file" type="file" required />
      <${Choice} label="Partitions" name="partitions" options=${{ key: 'by key', keep: 'as in the file' }} />
      <button>Import</button>
    <//>
    <${Outcome} of=${importing} />
    <${Jobs} of=${imports} />`;
}
