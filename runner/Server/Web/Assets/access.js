// The pages about ACLs, SCRAM users and quotas.
import { useState } from './vendor.js';
import { post, useData } from './api.js';
import { Confirm } from './confirm.js';
import { Addition, bytes, Check, Choice, count, Field, href, html, Loaded, plural, Tabs, Tag, Title, Verdict } from './parts.js';
import { measure, named, Table } from './table.js';

const titles = { acls: 'ACLs', users: 'Users', quotas: 'Quotas' };

const Frame = ({ page }) => html`
  <${Title}>${titles[page]}<//>
  <${Tabs} label="Access" tabs=${Object.entries(titles).map(([to, text]) => [text, href(to), to === page])} />`;

const change = (path, form, list) => post(path, {}, JSON.stringify(form)).then(list.reload);

const aclWords = it => `${it.permission} ${it.principal} ${it.operation} on ${it.resource} ${it.name}`
  + `${it.pattern === 'Prefixed' ? ' (prefix)' : ''} from ${it.host === '*' ? 'any host' : it.host}`;

function NewAcls({ operations, list }) {
  const [resource, setResource] = useState('Topic');
  const add = async ({ principal, permission, name = 'kafka-cluster', pattern = 'Literal', host, ...checked }) => {
    const acls = Object.keys(checked).map(operation =>
      ({ principal: principal.trim(), permission, resource, name: name.trim(), pattern, host: host.trim() || '*', operation }));
    await change('acls', acls, list);
    return `Added ${plural(acls.length, 'ACL')}.`;
  };
  return html`
    <${Addition} title="Add ACLs" action="Add" onValues=${add}>
      <${Field} label="Principal" name="principal" placeholder="User:alice" required />
      <${Choice} label="Permission" name="permission" options=${['Allow', 'Deny']} />
      <${Choice} label="Resource" options=${Object.keys(operations)} value=${resource} onInput=${event => setResource(event.target.value)} />
      ${resource !== 'Cluster' && html`
        <${Field} label="Name" name="name" placeholder="* for all" required />
        <${Choice} label="Pattern" name="pattern" options=${['Literal', 'Prefixed']} />`}
      <${Field} label="Host" name="host" placeholder="any" />
      <fieldset class="row wide">
        <legend>Operations</legend>
        ${operations[resource].map(it => html`<${Check} key=${it} label=${it} name=${it} />`)}
      </fieldset>
    <//>`;
}

export function Acls({ readOnly }) {
  const list = useData('acls');
  return html`
    <${Frame} page="acls" />
    <${Loaded} from=${list}>${({ hasAuthorizer, operations, acls }) => !hasAuthorizer ? html`
      <p>This cluster has no authorizer, so every user may do everything. To use ACLs, set this on all nodes:</p>
      <pre class="code">authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer</pre>` : html`
      ${!readOnly && html`<${NewAcls} operations=${operations} list=${list} />`}
      <${Table} label="ACLs" rows=${acls} id=${JSON.stringify} find=${aclWords} empty="There are no ACLs." columns=${[
        named('Principal', it => it.principal, 'long'),
        named('Permission', it => it.permission, '', it => html`<${Verdict} problem=${it.permission === 'Deny' && 'Deny'} otherwise="Allow" />`),
        named('Operation', it => it.operation),
        named('Resource', it => it.resource),
        named('Name', it => it.name, 'long', it => html`${it.pattern === 'Prefixed' && html`<${Tag}>prefix<//>`}${it.name}`),
        named('Host', it => it.host),
        !readOnly && ['Action', it => html`
          <${Confirm} action="Delete" question="Delete this ACL?" onConfirm=${() => change('delete-acl', it, list)}>
            <p>${aclWords(it)}</p>
          <//>`, 'number'],
      ]} />`}
    <//>`;
}

export function Users({ readOnly }) {
  const list = useData('users');
  const save = async (values, form) => {
    const { mechanisms } = await post('users', {}, JSON.stringify(values));
    list.reload();
    form.reset();
    return `Set the password of ${values.user} for ${mechanisms.join(' and ')}.`;
  };
  const usersOf = rows => [...Map.groupBy(rows, it => it.user).values()]
    .map(all => ({ ...all[0], mechanisms: all.map(it => it.mechanism).join(', ') }));
  return html`
    <${Frame} page="users" />
    <${Loaded} from=${list}>${rows => html`
      <p class="quiet">The cluster stores the users of SCRAM. Users of PLAIN, OAuth and certificates are not listed.</p>
      ${!readOnly && html`
        <${Addition} title="Add a user, or change a password" action="Save" onValues=${save}>
          <${Field} label="Name" name="user" autocomplete="off" required />
          <${Field} label="Password" name="password" type="password" autocomplete="new-password" required />
          <${Field} label="Iterations" name="iterations" type="number" min="4096" max="16384" defaultValue="4096" required />
        <//>`}
      <${Table} label="Users" rows=${usersOf(rows)} id=${it => it.user} find=${it => it.user} empty="There are no SCRAM users." columns=${[
        named('User', it => it.user, 'long'),
        named('Mechanisms', it => it.mechanisms),
        ['Permissions', it => html`<a href=${href('acls', { filter: `User:${it.user} ` })}>ACLs</a>`],
        measure('Iterations', it => it.iterations),
        !readOnly && ['Action', it => html`
          <${Confirm} action="Delete" question=${`Delete user ${it.user}?`} onConfirm=${() => change('users', { ...it, password: null }, list)}>
            <p>The user's connections and delegation tokens end. The ACLs and quotas stay.</p>
          <//>`, 'number'],
      ]} />`}
    <//>`;
}

const entityTypes = { user: 'User', 'client-id': 'Client id', ip: 'IP address' };
const entityKinds = { user: 'a user', 'client-id': 'a client id', 'user client-id': 'a user with a client id', ip: 'an IP address' };
const units = {
  producer_byte_rate: 'bytes/s', consumer_byte_rate: 'bytes/s', request_percentage: '% of a thread',
  controller_mutation_rate: 'partitions/s', connection_creation_rate: 'connections/s',
};

const limitOf = ({ name, value }) => units[name] === 'bytes/s' ? `${bytes(value)}/s` : `${count(value)} ${units[name]}`;
const quotaWords = ({ name, entity }) =>
  `${name} of ${Object.entries(entity).map(([type, it]) => it == null ? `the default ${type}` : `${type} ${it}`).join(' with ')}`;

function NewQuota({ list }) {
  const [kind, setKind] = useState('user');
  const names = Object.keys(units).filter(it => (kind === 'ip') === (it === 'connection_creation_rate'));
  const save = async ({ name, value, ...parts }) => {
    const quota = { name, value: Number(value), entity: Object.fromEntries(Object.entries(parts).map(([type, it]) => [type, it || null])) };
    await change('quotas', quota, list);
    return `Set ${quotaWords(quota)}.`;
  };
  return html`
    <${Addition} title="Set a quota" action="Save" onValues=${save}>
      <${Choice} label="For" options=${entityKinds} value=${kind} onInput=${event => setKind(event.target.value)} />
      ${kind.split(' ').map(type => html`<${Field} key=${type} label=${entityTypes[type]} name=${type} placeholder="default for all" />`)}
      <${Choice} label="Quota" name="name" options=${names.map(it => [it, `${it} (${units[it]})`])} />
      <${Field} label="Limit" name="value" type="number" min="0" step="any" required />
    <//>`;
}

export function Quotas({ readOnly }) {
  const list = useData('quotas');
  return html`
    <${Frame} page="quotas" />
    <${Loaded} from=${list}>${rows => html`
      ${!readOnly && html`<${NewQuota} list=${list} />`}
      <${Table} label="Quotas" rows=${rows} id=${quotaWords} find=${quotaWords} empty="There are no quotas." columns=${[
        ...Object.entries(entityTypes).map(([type, title]) => rows.some(it => type in it.entity) && named(title, it => it.entity[type], 'long',
          ({ entity: { [type]: name } }) => name === undefined ? '–' : name || html`<${Tag}>${name === null ? 'default' : 'empty'}<//>`)),
        named('Quota', it => it.name),
        ['Limit on each broker', it => html`<span title=${it.value}>${limitOf(it)}</span>`, 'number', it => it.value],
        !readOnly && ['Action', it => html`
          <${Confirm} action="Delete" question="Delete this quota?" onConfirm=${() => change('quotas', { ...it, value: null }, list)}>
            <p>${quotaWords(it)}: ${limitOf(it)}</p>
          <//>`, 'number'],
      ]} />`}
    <//>`;
}
