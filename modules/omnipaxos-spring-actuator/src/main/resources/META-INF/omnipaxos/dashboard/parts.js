/** Small building blocks of the views. */
import { h } from './dom.js';
import { replaceParams } from './route.js';
import { inWords, moment, relative } from './text.js';

/** Each tone has a symbol as well as a colour. */
const TONES = {
  bad: ['FAILED', 'HUNG', 'OVERDUE', 'INVALID', 'TIMED_OUT', 'INTERRUPTED', 'VACANT', 'UNREACHABLE', 'RESTARTING', 'NO_LEADER', 'KEYS_NOT_LISTED'],
  warn: ['MISSED', 'UNFINISHED', 'CANCELLED', 'REVOKED', 'STUCK', 'STOPPING'],
  good: ['OK', 'SUCCEEDED', 'COMPLETED', 'REACHABLE'],
  busy: ['RUNNING', 'HELD'],
  paused: ['PAUSED'],
};
const LABELS = { OK: 'OK', UNDECLARED: 'Not declared', UNRECORDED: 'Not recorded' };

export function labelOf(state) {
  return LABELS[state] ?? inWords(state);
}

export function badge(state) {
  return h(`span.badge.${Object.keys(TONES).find(tone => TONES[tone].includes(state)) ?? 'idle'}`, labelOf(state));
}

export function nodeLabel(node, cluster) {
  return h(`span.node.${cluster.colourOf(node)}`, node.name);
}

/** A time, with its distance from now below it. */
export function when(text, now, distanceOf = relative) {
  return text ? [h('time', { datetime: text, title: text }, moment(text)), h('small', distanceOf(text, now))] : '–';
}

export function panel(title, tools, ...content) {
  return h('section.panel', { key: title, 'aria-label': title }, h('header', h('h2', title), h('div.tools', tools)), content);
}

/** A list of terms and their values, without the entries that are null or false. */
export function facts(entries) {
  return h('dl.facts', entries.filter(Boolean).map(([term, value]) => h('div', { key: term, 'data-fact': term }, h('dt', term), h('dd', value))));
}

/** A selection that is kept in a parameter of the address. */
export function choice(label, parameter, options, value) {
  const onchange = event => replaceParams({ [parameter]: event.target.value, offset: null });
  return h('label', { key: parameter }, label, h('select', { name: parameter, value, onchange },
    Object.entries(options).map(([each, text]) => h('option', { value: each }, text))));
}
