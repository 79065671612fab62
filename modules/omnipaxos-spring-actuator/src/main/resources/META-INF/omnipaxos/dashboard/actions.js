/** Buttons that change something: they ask for confirmation, send the action and report its outcome. */
import { byId, h, update } from './dom.js';
import { post } from './server.js';
import { capitalized, inWords } from './text.js';

export const OPT_IN = 'restrict this page to operators and set omnipaxos.dashboard.direct-actions=true';

const NOTICE_MILLIS = 8000;
const RETRIES_PER_NODE = 5;
const TONES = { DONE: 'good', CONTINUES: 'warn' };

let noticeTimer = null;

function notify(button, tone, text) {
  clearTimeout(noticeTimer);
  const dismiss = () => {
    if (byId('outcome').contains(document.activeElement)) {
      button.focus();
    }
    update(byId('outcome'));
  };
  update(byId('outcome'), h(`div.notice.${tone}`, h('p', text), h('button', { type: 'button', onclick: dismiss }, 'Dismiss')));
  if (tone === 'good') {
    noticeTimer = setTimeout(dismiss, NOTICE_MILLIS);
  }
}

let answer;

/**
 * Resolves to the action that the user has chosen, or to null. The button that changes nothing comes first, and so has the focus unless
 * the question has inputs.
 */
async function confirm(action) {
  const { question, consequence, label, confirmLabel = label, isDestructive, alternative, inputs, fieldsOf } = action;
  // The browser delays the close event of the previous question, which would otherwise answer this one.
  await answer;
  const dialog = byId('confirm');
  const form = h('form', { onsubmit: event => event.preventDefault() }, inputs?.());
  dialog.replaceChildren(h('h2', { id: 'confirm-title' }, question), h('p', { id: 'confirm-text' }, consequence), form, h('div.buttons',
    h('button', { type: 'button', onclick: () => dialog.close('no') }, 'Go back'),
    alternative && h('button', { type: 'button', onclick: () => dialog.close('alternative') }, alternative.label),
    h(isDestructive ? 'button.primary.danger' : 'button.primary', { type: 'button', onclick: () => form.reportValidity() && dialog.close('yes') }, confirmLabel)));
  dialog.returnValue = 'no';
  dialog.showModal();
  answer = new Promise(resolve => dialog.addEventListener('close', () => resolve(dialog.returnValue), { once: true }));
  const choice = await answer;
  return choice === 'yes' ? { ...action, fields: { ...action.fields, ...fieldsOf?.(Object.fromEntries(new FormData(form))) } }
    : choice === 'alternative' ? alternative : null;
}

function explain(failure, { endpoint }) {
  const unknown = `The outcome is unknown (${failure.status ? failure.message : 'the node did not respond'}). Check the state before you try again.`;
  if (endpoint && failure.status !== 0 && failure.status < 500) {
    const result = failure.isDenied || [404, 405].includes(failure.status) ? `The action was refused (${failure.message}).` : unknown;
    return `${result} Actions go to the actuator endpoint, which must be reachable and accept your login and this page's CSRF token. `
      + `To permit actions without it, ${OPT_IN}.`;
  }
  return failure.isDenied ? `The application refused the action (${failure.message}). Your login has expired or lacks the permission. `
      + 'Behind a proxy, also check that the path of the session cookie covers this page, and that sessions are shared or sticky.'
    : failure.status === 405 ? 'The node that responded is read-only. Nothing was changed.'
    : unknown;
}

async function perform(button, offered, { cluster, onChange }) {
  const action = offered.question ? await confirm(offered) : offered;
  if (!action) {
    return;
  }
  notify(button, 'busy', 'Sending the request …');
  try {
    const { outcome, message } = await post(action.fields, cluster.actionRoute, RETRIES_PER_NODE * (cluster.responders.length - 1));
    const text = outcome === 'DONE' ? action.done ?? cluster.withNames(`${capitalized(message)}.`) : `${inWords(outcome)}: ${cluster.withNames(message)}`;
    notify(button, TONES[outcome] ?? 'bad', text);
  } catch (failure) {
    notify(button, 'bad', explain(failure, cluster.actionRoute));
  }
  onChange();
}

/**
 * Returns a button, or nothing without write access.
 *
 * @param action with a label, its target in words, the fields of the request and a text for when it is `done`, unless the node's message says more; with a
 *   question and a consequence if it needs confirmation. That may offer an `alternative` action, or have `inputs` for `fieldsOf`
 */
export function actionButton(action, context, className = null) {
  return action && context.cluster.writable && h('button', {
    type: 'button',
    key: action.key ?? action.label,
    class: className,
    'aria-label': `${action.label}: ${action.target}`,
    // A disabled button would lose the focus.
    'aria-disabled': context.isStale && 'true',
    onclick: event => !context.isStale && perform(event.currentTarget, action, context),
  }, action.label);
}

/** The last column of a table, which exists only with write access. */
export function actionColumn(context, cell) {
  return context.cluster.writable && { title: 'Actions', kind: 'actions', cell };
}
