/** Buttons that change something: they ask for confirmation, send the action and report its outcome. */
import { byId, h, update } from './dom.js';
import { post } from './server.js';
import { capitalized, inWords } from './text.js';

const NOTICE_MILLIS = 8000;
const RETRIES_PER_NODE = 5;
const TONES = { DONE: 'good', CONTINUES: 'warn' };

let noticeTimer = null;

function notify(tone, text) {
  clearTimeout(noticeTimer);
  const dismiss = () => update(byId('outcome'));
  update(byId('outcome'), h(`div.notice.${tone}`, h('p', text), h('button', { type: 'button', onclick: dismiss }, 'Dismiss')));
  if (tone === 'good') {
    noticeTimer = setTimeout(dismiss, NOTICE_MILLIS);
  }
}

/** The button that changes nothing comes first, and so has the focus. */
function confirm({ question, consequence, label, confirmLabel = label, isDestructive }) {
  const dialog = byId('confirm');
  dialog.replaceChildren(h('h2', { id: 'confirm-title' }, question), h('p', { id: 'confirm-text' }, consequence), h('div.buttons',
    h('button', { type: 'button', onclick: () => dialog.close('no') }, 'Go back'),
    h(isDestructive ? 'button.primary.danger' : 'button.primary', { type: 'button', onclick: () => dialog.close('yes') }, confirmLabel)));
  dialog.returnValue = 'no';
  dialog.showModal();
  return new Promise(resolve => dialog.addEventListener('close', () => resolve(dialog.returnValue === 'yes'), { once: true }));
}

function explain(failure, { endpoint }) {
  if (endpoint && (failure.isDenied || failure.status === 404)) {
    return `The request to the actuator endpoint was refused (${failure.message}). Your login has expired or lacks the permission, or a proxy blocks the endpoint. `
      + 'If access to this page should permit actions, restrict it to operators, and set omnipaxos.dashboard.direct-actions=true.';
  }
  return failure.isDenied ? `The application refused the action (${failure.message}). Your login has expired or lacks the permission. `
      + 'Behind a proxy, also check that the path of the session cookie covers this page, and that sessions are shared or sticky.'
    : failure.status === 405 ? 'The node that responded is read-only. Nothing was changed.'
    : `The outcome is unknown (${failure.message}). Check the state before you try again.`;
}

async function perform(action, { cluster, onChange }) {
  if (action.question && !await confirm(action)) {
    return;
  }
  notify('busy', 'Sending the request …');
  try {
    const { outcome, message } = await post(action.fields, cluster.actionRoute, RETRIES_PER_NODE * (cluster.responders.length - 1));
    notify(TONES[outcome] ?? 'bad', outcome === 'DONE' ? action.done ?? `${capitalized(message)}.` : `${inWords(outcome)}: ${cluster.withNames(message)}`);
  } catch (failure) {
    notify('bad', explain(failure, cluster.actionRoute));
  }
  onChange();
}

/**
 * Returns a button, or nothing without write access.
 *
 * @param action with a label, its target in words, the fields of the request and a text for when it is `done`, unless the node's message says more; with a
 *   question and a consequence if it needs confirmation
 */
export function actionButton(action, context, className = null) {
  return action && context.cluster.writable && h('button', {
    type: 'button',
    key: action.key ?? action.label,
    class: className,
    'aria-label': `${action.label}: ${action.target}`,
    disabled: context.isStale,
    onclick: () => perform(action, context),
  }, action.label);
}

/** The last column of a table, which exists only with write access. */
export function actionColumn(context, cell) {
  return context.cluster.writable && { title: 'Actions', kind: 'actions', cell };
}
