// The copies and imports of a topic, which run in the node.
import { useEffect, useState } from './vendor.js';
import { post, url, useData, useWork } from './api.js';
import { count, html, Outcome, plural, Problem } from './parts.js';

const runningRefreshMs = 500;

const isRunning = job => ['running', 'stopping'].includes(job.state);

// The user's jobs of one kind for this topic. They refresh faster while one runs.
export function useJobs(topic, kind) {
  const [refreshMs, setRefreshMs] = useState();
  const list = useData('jobs', { topic }, refreshMs);
  const jobs = list.data?.filter(it => it.kind === kind) ?? [];
  const isBusy = jobs.some(isRunning);
  useEffect(() => {
    setRefreshMs(isBusy ? runningRefreshMs : undefined);
    list.data && list.reload();
  }, [isBusy]);

  // A job that has begun reports its own failure.
  const start = (path, parameters, body) => post(path, parameters, body)
    .catch(error => error.job || Promise.reject(error))
    .then(() => list.reload());
  return { jobs, isBusy, start, reload: list.reload };
}

function wordsOf({ kind, state, target, stored, mayBeStored, left, throttleMs, uncommitted }) {
  const done = kind === 'copy' ? `Copied ${plural(stored, 'record')} to ${target}` : `Stored ${plural(stored, 'record')}`;
  return [
    isRunning({ state }) ? `${done} so far, ${count(left)} to go.` : `${done}.`,
    mayBeStored > 0 && `${count(mayBeStored)} more may be stored.`,
    state === 'stopping' && 'Stopping.',
    state === 'stopped' && 'Stopped before the end.',
    state === 'running' && throttleMs > 0 && 'Your quota slows this down.',
    uncommitted.length > 0 && `An open transaction has hidden the last records of partition ${uncommitted.join(', ')}.`,
  ].filter(Boolean).join(' ');
}

function Job({ job, reload }) {
  const stopping = useWork();
  const stop = () => stopping.start(() => post('stop-job', { job: job.id }).then(reload));
  return html`
    <div class="row">
      <p role="status">${job.started} UTC: ${wordsOf(job)}</p>
      ${job.state === 'running' && html`<button onClick=${stop}>Stop the ${job.kind}</button>`}
    </div>
    ${stopping.error && html`<${Outcome} of=${stopping} />`}
    ${job.failure && html`<${Problem} words=${`The ${job.kind} has ended early: ${job.failure}`} />`}
    ${job.refusedCount > 0 && html`
      <${Problem} words=${`${plural(job.refusedCount, 'record')} refused`} />
      <ul>${job.refused.map(it => html`<li>${it}</li>`)}</ul>
      ${job.refusedCount > job.refused.length && html`
        <p><a href=${url('api/refused', { job: job.id })} download="refused.txt">List all refused records</a></p>`}`}`;
}

export const Jobs = ({ of: { jobs, reload } }) => jobs.map(it => html`<${Job} key=${it.id} job=${it} reload=${reload} />`);
