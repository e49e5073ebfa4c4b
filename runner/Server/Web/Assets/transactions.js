// The transactional ids, with the oldest open transaction first.
import { post, useData } from './api.js';
import { Confirm } from './confirm.js';
import { duration, href, html, listed, Loaded, Problem, Title } from './parts.js';
import { measure, named, Table } from './table.js';

const partitionLink = ({ topic, partition }) =>
  html`<a href=${href('topic', { name: topic, tab: 'messages', partition })}>${topic}-${partition}</a>`;

export function Transactions({ readOnly }) {
  const list = useData('transactions');
  return html`
    <${Title}>Transactions<//>
    <${Loaded} from=${list}>${({ transactions, warning }) => html`
      ${warning && html`<${Problem} words=${warning} />`}
      <${Table} label="Transactions" rows=${transactions.toSorted((a, b) => b.openMs - a.openMs)} id=${it => it.id}
        find=${it => [it.id, it.state, ...it.partitions.map(one => one.topic)].join(' ')}
        empty="There are no transactional ids that you may see." columns=${[
          named('Transactional id', it => it.id, 'long'),
          named('State', it => it.state),
          measure('Open for', it => it.openMs, duration),
          measure('Timeout', it => it.timeoutMs, duration),
          ['Partitions', it => listed(it.partitions.map(partitionLink), 8), 'long'],
          measure('Producer id', it => it.producerId, String),
          measure('Coordinator', it => it.coordinator, String),
          !readOnly && ['Action', it => it.state === 'Ongoing' && html`
            <${Confirm} action="Abort" question=${`Abort the transaction of ${it.id}?`}
              onConfirm=${() => post('abort', { id: it.id, transaction: it.transaction }).then(list.reload)}>
              <p>Its records are never committed. The producer is fenced, and must be started again.</p>
            <//>`, 'number'],
        ]} />`}
    <//>`;
}
