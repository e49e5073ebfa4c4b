// The confirmation of a change that cannot be undone.
import { useEffect, useRef, useState } from './vendor.js';
import { useWork } from './api.js';
import { Field, Form, html, Outcome } from './parts.js';

export function Question({ action, question, typed, onConfirm, onClose, children }) {
  const dialog = useRef();
  const work = useWork();
  useEffect(() => dialog.current.showModal(), []);
  const confirm = ({ confirmation, ...values }) => work.start(async () => {
    if (typed && confirmation.trim() !== typed.trim()) {
      throw new Error('the name differs, so nothing was changed');
    }
    await onConfirm(values);
    dialog.current?.close();
  });
  return html`
    <dialog ref=${dialog} aria-label=${question} onClose=${onClose} onCancel=${event => work.isBusy && event.preventDefault()}>
      <h2>${question}</h2>
      <${Form} work=${work} onValues=${confirm}>
        ${children}
        ${typed && html`<${Field} label=${`Type the name ${typed} to confirm`} name="confirmation" autocomplete="off" required wide />`}
        <div class="row wide">
          <button type="button" aria-disabled=${!!work.isBusy} onClick=${() => work.isBusy || dialog.current.close()}>Cancel</button>
          <button class="main danger">${action}</button>
        </div>
      <//>
      <${Outcome} of=${work} />
    </dialog>`;
}

// A button that asks the question first. With `typed`, the user must type that name. onConfirm gets the fields among
// the children. If it fails, the dialog stays and shows why. The question keeps what it was opened with, so that a
// refresh of the page cannot turn it to something else.
export function Confirm(question) {
  const [asked, setAsked] = useState();
  return html`
    <button aria-haspopup="dialog" onClick=${() => setAsked(question)}>${question.action}…</button>
    ${asked && html`<${Question} ...${asked} onClose=${() => setAsked()} />`}`;
}
