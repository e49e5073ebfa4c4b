// Requests to the node, and the hooks that keep their results in a component.
import { useEffect, useRef, useState } from './vendor.js';

const usualRefreshMs = 3000;
const settleMs = 150;

export const query = parameters =>
  new URLSearchParams(Object.entries(parameters).filter(([, value]) => (value ?? '') !== '')).toString();

// Relative to the page, and without a user and password, which fetch refuses in a URL.
export const url = (path, parameters = {}) => `${location.origin}${location.pathname}${path}?${query(parameters)}`;

// A whole number that JavaScript would round stays text.
const exact = (_, value, context) =>
  typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source) ? context.source : value;

// A path that starts with a slash belongs to the schema registry.
async function send(path, parameters, options) {
  const response = await fetch(url(path.startsWith('/') ? path.slice(1) : `api/${path}`, parameters), options).catch(() => {
    throw new Error('this node does not respond. Check that it runs, or open the console of another node');
  });
  const body = await response.text().then(text => JSON.parse(text, exact)).catch(() => ({
    error: response.ok ? 'the response was cut off' : `the node has answered ${response.status} ${response.statusText}`,
  }));
  if (!response.ok || body.error) {
    throw Object.assign(new Error(body.error ?? body.message), { status: response.status, job: body.state && body });
  }
  return body;
}

export const get = (path, parameters, signal) => send(path, parameters, { signal });

export const post = (path, parameters, body = '', signal) =>
  send(path, parameters, { method: 'POST', headers: { 'X-Testbed-Console': '1' }, body, signal });

export const registry = (method, path, parameters, body) =>
  send(path, parameters, { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });

// Replaces the login that the browser remembers with an invalid one. Only XMLHttpRequest can do that.
export const signOut = () => new Promise((resolve, reject) => {
  const request = new XMLHttpRequest();
  request.open('GET', url('api/sign-out'), true, 'signed-out', '');
  request.onloadend = () => request.status === 200 ? resolve() : reject(new Error('signing out has failed. Close the browser instead'));
  request.send();
});

// The page and its parameters, from the part of the URL after the #.
export function place() {
  const [, name, search] = location.hash.match(/^(?:#\/)?([^?]*)\??(.*)$/);
  return { name: name || 'brokers', parameters: Object.fromEntries(new URLSearchParams(search)) };
}

// Changes parameters in the URL without opening the page anew.
export function remember(changes) {
  const { name, parameters } = place();
  history.replaceState(null, '', `#/${name}?${query({ ...parameters, ...changes })}`);
}

// A state that a reload and a shared link keep.
export function useParameter(name) {
  const [value, setValue] = useState(place().parameters[name] ?? '');
  return [value, next => (setValue(next), remember({ [name]: next }))];
}

// Names an action, so that the node carries it out once, however often it is sent.
export const newId = () => crypto.getRandomValues(new Uint32Array(4)).join('-');

export const pause = ms => new Promise(resolve => setTimeout(resolve, ms));

// Loads data, and again after a pause while the page is visible. Slow responses lengthen the pause.
export function useLoaded(load, inputs, refreshMs = usualRefreshMs) {
  const [state, setState] = useState({});
  const [round, setRound] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    (async () => {
      if (state.data) {
        await pause(settleMs);    // the inputs change with each typed letter
      }
      for (let isFirst = true; !stop.signal.aborted; isFirst = false) {
        const began = performance.now();
        if (isFirst || !document.hidden) {
          const next = await load(stop.signal).then(data => ({ data }), error => ({ error }));
          if (!stop.signal.aborted) {
            setState(before => ({ data: before.data, ...next }));
          }
          if ([401, 403].includes(next.error?.status)) {
            return;    // another attempt would only add a denial to the node's log
          }
        }
        await pause(refreshMs + Math.min(4 * (performance.now() - began), 2 * refreshMs));
      }
    })();
    return () => stop.abort();
  }, [...inputs, round]);
  return { ...state, reload: () => setRound(before => before + 1) };
}

export const useData = (path, parameters = {}, refreshMs) =>
  useLoaded(signal => get(path, parameters, signal), [path, query(parameters)], refreshMs);

// Runs one piece of work at a time. The work gets a signal, and a function that reports progress.
export function useWork() {
  const [state, setState] = useState({});
  const running = useRef();
  // Ends the work. The function gets its last text, and returns what of that stays true.
  const stop = (lasting = () => undefined) => {
    running.current?.abort();
    setState(before => ({ text: lasting(before.text) }));
  };
  const start = async work => {
    running.current?.abort();
    const { signal } = running.current = new AbortController();
    const report = next => signal.aborted || setState(next);
    report({ isBusy: true });
    await work(signal, text => report({ isBusy: true, text })).then(text => report({ text }), error => report({ error }));
  };
  useEffect(() => () => running.current?.abort(), []);
  return { ...state, start, stop };
}
