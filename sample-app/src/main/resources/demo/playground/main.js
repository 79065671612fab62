import { Cluster, roundOf } from './cluster.js';
import { ELECTIONS } from './elections.js';
import { PRESETS, captionOf, presetOf } from './presets.js';
import { FRAME_MILLIS, LONGEST_MILLIS, Run } from './run.js';
import { Scenario, fromHash, toHash } from './scenario.js';
import { set, setText } from './svg.js';
import { Timeline } from './timeline.js';

const KINDS = {
  heartbeat: 'heartbeats', lease: 'lease', request: 'vote requests', vote: 'votes', prepare: 'prepare', promise: 'promise',
  accept: 'accept and decide', other: 'other',
};
const MOST_NODES = 15;
const NUMBER_RULES = {
  nodes: `The number of nodes must be a whole number from 1 to ${MOST_NODES}.`,
  seed: 'The seed must be a whole number that is not negative.',
};
const END_OF_RUN = `A run ends after ${LONGEST_MILLIS / 1000} s. Select an earlier time on the timeline, or reset the scenario.`;

const byId = id => document.getElementById(id);
const known = Object.keys(ELECTIONS);

/** The scenario that Reset returns to, the actions that clicks have added, the elections and the time. */
let state;
let inputProblem = null;
let panels = [];
let isPlaying = false;
let lastTick = null;

class Panel {

  constructor(election) {
    const { title, round, description } = ELECTIONS[election];
    this.election = election;
    this.round = round;
    this.element = byId('stage-template').content.firstElementChild.cloneNode(true);
    this.field('title').textContent = title;
    this.field('description').textContent = description.join('\n');
    this.field('round').textContent = round === 'term' ? 'Term' : 'Ballot';
    this.field('cluster').setAttribute('aria-label', `Cluster with ${title}`);
    this.cluster = new Cluster(this.field('cluster'), round, {
      node: (pid, tool) => clickNode(this, pid, tool ?? byId('node-tool').value),
      link: (a, b, isOtherWay) => clickLink(this, a, b, isOtherWay),
    });
    this.timeline = new Timeline(this.field('timeline'), jump);
  }

  field(name) {
    return this.element.querySelector(`[data-${name}]`);
  }

  start() {
    this.run?.close();
    this.run = new Run(plan(), this.election, state.time);
  }

  /** @param wanted the time that is to be shown next */
  show(wanted) {
    set(this.element, { 'aria-busy': this.run.awaits(wanted) });
    if (this.run.frames.length === 0) {
      return;
    }
    // Clicks refer to this frame, which stays on the screen while the next run loads.
    this.frame = this.run.frameAt(state.time);
    this.cluster.show(this.frame, this.run.messagesAt(state.time), state.time);
    this.timeline.show(this.run, state.time);
    this.#showWords(this.frame);
  }

  #showWords(frame) {
    const believers = frame.nodes.filter(node => node.believes).map(node => node.pid);
    const leader = frame.nodes.find(node => node.leads);
    const elected = believers.length === 0 ? 'No node is elected.'
      : believers.length === 1 ? `Node ${believers[0]} is elected.`
      : `${believers.length} nodes are elected: ${believers.join(' and ')}.`;
    setText(this.field('summary'), `${elected} ${leader ? `Node ${leader.pid} holds the lease and may act.` : 'No node may act.'}`);
    setText(this.field('reason'), frame.reason);
    const { read, write } = frame.quorums;
    setText(this.field('quorum'), read === write ? `A quorum is ${read} ${read === 1 ? 'node' : 'nodes'}.`
      : `A quorum is ${read} nodes for an election, and ${write} for the lease.`);
    this.field('summary').classList.toggle('led', Boolean(leader));
    if (this.field('table').closest('details').open) {
      this.#showTable(frame);
    }
  }

  #showTable(frame) {
    const table = this.field('table');
    while (table.rows.length !== frame.nodes.length) {
      if (table.rows.length > frame.nodes.length) {
        table.deleteRow(-1);
      } else {
        const row = table.insertRow();
        for (let i = 0; i < 5; i++) {
          row.insertCell();
        }
      }
    }
    frame.nodes.forEach((node, index) => {
      const marks = [node.believes ? 'elected' : '', node.leads ? 'may act' : ''].filter(Boolean);
      [node.pid, [node.state, ...marks].join(', '), roundOf(node, this.round), node.leader ?? '–', `${node.accepted} / ${node.decided}`]
        .forEach((text, cell) => setText(table.rows[index].cells[cell], text));
    });
  }
}

function showProblem() {
  const text = inputProblem ?? panels.find(panel => panel.run.problem)?.run.problem ?? (state.time === LONGEST_MILLIS ? END_OF_RUN : '');
  byId('problem').hidden = !text;
  setText(byId('problem'), text);
}

function showPreset(chosen) {
  byId('preset').value = chosen?.id ?? '';
  setText(byId('watch'), chosen ? captionOf(chosen, state.elections)
    : 'Compare which nodes reach a quorum, and how long each algorithm leaves the cluster without a leader.');
}

function showSettings(scenario) {
  byId('nodes').value = nodesOf(scenario);
  byId('seed').value = scenario.get('seed') || 0;
  byId('priorities').value = scenario.get('priorities');
  const nodes = nodesOf(scenario);
  const [read, write] = ['read-quorum', 'write-quorum'].map(name => scenario.get(name) || majorityOf(nodes));
  byId('quorums').replaceChildren(...[...new Set([...quorumSizes(nodes), `${read} ${write}`])]
    .map(sizes => option(sizes, sizes.replace(/(.+) (.+)/, '$1 to elect, $2 for the lease'))));
  byId('quorums').value = `${read} ${write}`;
}

function nodesOf(scenario) {
  return Number(scenario.get('nodes') || 3);
}

function majorityOf(nodes) {
  return Math.floor(nodes / 2) + 1;
}

/** Majorities, and then each smaller write quorum with the smallest read quorum that overlaps it. */
function quorumSizes(nodes) {
  const majority = majorityOf(nodes);
  const smaller = Array.from({ length: Math.min(majority, MOST_NODES) - 2 }, (_, index) => majority - 1 - index);
  return [`${majority} ${majority}`, ...smaller.map(write => `${nodes + 1 - write} ${write}`)];
}

/** Everything that is shown, as a plan. */
function plan() {
  const [left, right = ''] = state.elections;
  return state.clicks.reduce((scenario, click) => scenario.plus(click), state.scenario).with('election', left).with('compare-with', right);
}

/** Everything anew from a state. */
function open(next) {
  state = { clicks: [], ...next, time: Math.min(next.time, LONGEST_MILLIS) };
  panels.forEach(panel => panel.run?.close());
  panels = next.elections.map(election => new Panel(election));
  byId('stages').replaceChildren(...panels.map(panel => panel.element));
  byId('left').value = next.elections[0];
  byId('right').value = next.elections[1] ?? '';
  run();
}

/** The same panels with what the scenario is now. */
function run() {
  inputProblem = null;
  showPreset(presetOf(plan()));
  showSettings(state.scenario);
  setText(byId('plan'), plan().toString());
  history.replaceState(null, '', toHash(state));
  panels.forEach(panel => panel.start());
}

function act(...words) {
  // A frame shows what was done up to its moment, and the first one nothing: so it is done at the next.
  state.time = Math.max(FRAME_MILLIS, FRAME_MILLIS * Math.ceil(state.time / FRAME_MILLIS));
  state.clicks = [...state.clicks, [state.time, ...words].join(' ')];
  run();
}

function clickNode(panel, pid, tool) {
  const node = panel.frame.nodes.find(each => each.pid === pid);
  if (node.state === 'down') {
    act('start', pid);
  } else {
    act(tool === 'pause' && node.state === 'paused' ? 'resume' : tool, pid);
  }
}

function clickLink(panel, a, b, isOtherWay) {
  const isCut = (from, to) => panel.frame.cuts.some(cut => cut[0] === from && cut[1] === to);
  if (byId('link-tool').value === 'both') {
    act(isCut(a, b) || isCut(b, a) ? 'mend-both' : 'cut-both', a, b);
  } else {
    const [from, to] = isOtherWay ? [b, a] : [a, b];
    act(isCut(from, to) ? 'mend' : 'cut', from, to);
  }
}

function jump(time) {
  state.time = Math.min(Math.max(0, time), LONGEST_MILLIS);
  if (!panels.every(panel => panel.run.has(state.time))) {
    run();
  }
}

function play(playing) {
  isPlaying = playing;
  setText(byId('play'), playing ? 'Pause' : 'Play');
  if (!playing) {
    history.replaceState(null, '', toHash(state));
  }
}

function tick(now) {
  const passed = lastTick === null ? 0 : Math.min(100, now - lastTick);
  lastTick = now;
  const next = Math.min(state.time + passed * Number(byId('speed').value), LONGEST_MILLIS);
  panels.forEach(panel => panel.run.ensure(state.time));
  if (isPlaying && panels.every(panel => panel.run.has(next))) {
    state.time = next;
    if (next === LONGEST_MILLIS) {
      play(false);
    }
  }
  showProblem();
  setText(byId('time'), `${(state.time / 1000).toFixed(2)} s`);
  panels.forEach(panel => panel.show(isPlaying ? next : state.time));
  requestAnimationFrame(tick);
}

function step() {
  play(false);
  const next = panels.map(panel => panel.run.nextAfter(state.time)).filter(time => time !== null);
  if (next.length > 0) {
    // A little later, so that the message is seen.
    state.time = Math.min(Math.min(...next) + 1, LONGEST_MILLIS);
  }
}

function preset(id) {
  const chosen = PRESETS.find(each => each.id === id);
  open({ scenario: chosen.scenario, elections: [...chosen.elections], time: chosen.time });
}

function option(value, text) {
  return new Option(text, value);
}

byId('preset').append(option('', 'Custom'), ...PRESETS.map(each => option(each.id, each.title)));
byId('left').append(...known.map(each => option(each, ELECTIONS[each].title)));
byId('right').append(option('', 'None'), ...known.map(each => option(each, ELECTIONS[each].title)));
byId('kinds').append(...Object.entries(KINDS).map(([kind, text]) => {
  const line = document.createElement('li');
  const dot = document.createElement('i');
  dot.className = kind;
  line.append(dot, text);
  return line;
}));

byId('controls').addEventListener('submit', event => event.preventDefault());
byId('preset').addEventListener('change', event => event.target.value && preset(event.target.value));
for (const [name, rule] of Object.entries(NUMBER_RULES)) {
  byId(name).addEventListener('change', ({ target }) => {
    if (target.value !== '' && target.checkValidity()) {
      const change = name === 'nodes' ? { scenario: state.scenario.withNodes(target.value), clicks: [] }
        : { scenario: state.scenario.with(name, target.value) };
      open({ ...state, ...change, time: 0 });
    } else {
      inputProblem = rule;
    }
  });
}
byId('quorums').addEventListener('change', ({ target }) => {
  const [read, write] = target.selectedIndex === 0 ? ['', ''] : target.value.split(' ');
  state.scenario = state.scenario.with('read-quorum', read).with('write-quorum', write);
  run();
});
byId('priorities').addEventListener('change', ({ target }) => {
  state.scenario = state.scenario.with('priorities', target.value.trim());
  run();
});
for (const name of ['left', 'right']) {
  byId(name).addEventListener('change', () =>
    open({ ...state, elections: [byId('left').value, byId('right').value].filter(Boolean) }));
}
byId('play').addEventListener('click', () => play(!isPlaying));
byId('step').addEventListener('click', step);
byId('reset').addEventListener('click', () => {
  play(false);
  open({ ...state, clicks: [], time: presetOf(state.scenario)?.time ?? 0 });
});
byId('share').addEventListener('click', async () => {
  history.replaceState(null, '', toHash(state));
  try {
    await navigator.clipboard.writeText(location.href);
    setText(byId('share'), 'Copied');
  } catch (refused) {
    setText(byId('share'), 'Copy it from the address bar');
  }
  setTimeout(() => setText(byId('share'), 'Copy link'), 2000);
});
byId('save').addEventListener('click', () => {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([plan().toString()], { type: 'text/plain' }));
  link.download = 'scenario.plan';
  link.click();
  URL.revokeObjectURL(link.href);
});
byId('open').addEventListener('change', async event => {
  const file = event.target.files[0];
  if (file) {
    const scenario = new Scenario(await file.text());
    const elections = ['election', 'compare-with'].map(name => scenario.get(name).toLowerCase()).filter(name => known.includes(name));
    open({ scenario, elections: elections.length > 0 ? elections : state.elections, time: 0 });
    // Otherwise the browser reports no change when the same file is opened again.
    event.target.value = '';
  }
});
document.addEventListener('keydown', event => {
  if (event.key === ' ' && !event.target.closest('button, input, select, summary, pre, .scroll')) {
    event.preventDefault();
    play(!isPlaying);
  }
});
window.addEventListener('hashchange', () => {
  const shared = fromHash(location.hash, known);
  if (shared) {
    open(shared);
  }
});

const shared = fromHash(location.hash, known);
if (shared) {
  open(shared);
} else {
  preset('constrained');
  play(!matchMedia('(prefers-reduced-motion: reduce)').matches);
}
requestAnimationFrame(tick);
