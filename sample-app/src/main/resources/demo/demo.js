import { linksOf, quorumWarning, showCluster } from './dashboard/cluster.js';
import { colourOf } from './dashboard/lanes.js';
import { ballot, count, element, millis, setText, span, time } from './dashboard/text.js';
import { listen } from './events.js';
import { addPauses, addRuns, lastFailover, LEADER_TASK, showCallbacks, showMoves, showRuns } from './runs.js';

const MOST_SETTLEMENTS = 8;
/** The job that has no name, and so runs on the cluster leader. */
const LEADER_JOB = 'settlements';
const LEADER_JOB_METHOD = 'settlementJob.settle';

const byId = id => document.getElementById(id);

/** The start of the demo whose history this page has collected. */
let shownStart = null;
/** The latest state of the exports since there has been a quorum. */
let knownOutage = null;

/** The summary's tone and the states of the nodes, now and when an action failed. Its error goes when they change. */
let shownState = null;
let stateAtProblem = null;

/** A duration of the endpoint. */
const shown = duration => span(millis(duration));

/** Maps each job to the pid of its holder. Nodes respond at different instants, so the higher token decides between two claims. */
function holdersOf(nodes) {
  const claims = nodes.filter(node => node.status).flatMap(({ pid, status }) =>
    [...status.coordination?.names ?? [], { ...status, name: LEADER_JOB }, { ...status, name: LEADER_TASK }]
      .filter(each => each.isLeader)
      .map(({ name, fencingToken }) => ({ name, fencingToken, pid })));
  return new Map(claims.sort((one, other) => one.fencingToken - other.fencingToken).map(claim => [claim.name, claim.pid]));
}

function pausedJobsOf(nodes) {
  return nodes.flatMap(node => node.status?.jobs ?? [])
    .filter(job => job.paused)
    .map(job => (job.name === LEADER_JOB_METHOD ? LEADER_JOB : job.leadership));
}

function kindOf(node, holders) {
  if (node.state === 'ENDED') {
    return { name: 'ended', label: node.exitCode === null ? 'not started' : `down (exit code ${node.exitCode})` };
  }
  if (node.state === 'PAUSED') {
    return { name: 'paused', label: 'paused' };
  }
  if (!node.status) {
    return { name: 'silent', label: 'starting or busy' };
  }
  const standby = knownOutage?.standby.includes(node.pid) ? ' on standby' : '';
  return holders.get(LEADER_JOB) === node.pid ? { name: 'leader', label: `cluster leader${standby}` } : { name: 'follower', label: `follower${standby}` };
}

/** Returns the element of a node in a container, and creates it from the template at first use. */
function cardOf(pid, container, template) {
  const id = `${container}-${pid}`;
  if (!byId(id)) {
    const card = byId(template).content.firstElementChild.cloneNode(true);
    card.id = id;
    card.setAttribute('aria-label', `Node ${pid}`);
    card.querySelector('[data-name]').textContent = `Node ${pid}`;
    card.querySelectorAll('button').forEach(button => button.addEventListener('click', () => {
      if (button.ariaDisabled !== 'true') {
        act('POST', `demo/nodes/${pid}/${button.dataset.action}`);
      }
    }));
    byId(container).append(card);
  }
  return byId(id);
}

function isPossible(action, node, canPause) {
  switch (action) {
    case 'start': return node.state === 'ENDED';
    case 'pause': return canPause && node.state === 'RUNNING';
    case 'resume': return canPause && node.state === 'PAUSED';
    default: return node.state !== 'ENDED';
  }
}

function showLines(list, lines) {
  if (lines.length !== list.children.length) {
    list.replaceChildren(...lines.map(line => element('li', line)));
  } else {
    lines.forEach((line, index) => setText(list.children[index], line));
  }
}

function showNode(node, pids, holders, canPause) {
  const card = cardOf(node.pid, 'nodes', 'node-template');
  const kind = kindOf(node, holders);
  card.className = `node ${kind.name} ${colourOf(node.pid, pids)}`;
  setText(card.querySelector('[data-badge]'), kind.label);
  showLines(card.querySelector('[data-held]'), [...holders.keys()].filter(job => holders.get(job) === node.pid).sort());
  for (const button of card.querySelectorAll('button')) {
    // A disabled button would lose the focus as soon as its action takes effect.
    button.ariaDisabled = String(!isPossible(button.dataset.action, node, canPause));
    if (!canPause && ['pause', 'resume'].includes(button.dataset.action)) {
      button.title = 'This operating system cannot pause a process';
    }
  }
}

function showFacts({ pid, url, processId, log, status }) {
  const card = cardOf(pid, 'facts', 'facts-template');
  const field = name => card.querySelector(`[data-${name}]`);
  field('link').href = `${url}/actuator/omnipaxos`;
  field('view').href = `${url}/omnipaxos-dashboard/`;
  setText(field('process'), processId === null ? '' : `· process ${processId}`);
  setText(field('leader'), status?.leader ? `node ${status.leader.pid}` : '–');
  setText(field('token'), status?.fencingToken ?? '–');
  setText(field('lease'), shown(status?.leaseRemaining));
  setText(field('ballot'), ballot(status?.promise));
  setText(field('log'), status ? `${status.log.acceptedIndex} / ${status.log.decidedIndex}` : '–');
  setText(field('file'), log);
  showLines(field('peers'), (status?.peers ?? []).map(peer => {
    const link = peer.reachable ? `round trip ${shown(peer.roundTrip)}` : 'unreachable';
    return `Node ${peer.pid}: ${link}, ${peer.lastContact ? `last message ${shown(peer.lastContact)} ago` : 'no message yet'}`;
  }));
}

/** Whether a node counts towards the quorum. One that is too busy to respond to the demo counts while its peers reach it. */
function isAvailable(node, nodes) {
  return node.state === 'RUNNING' && (node.status
    ? !node.status.withoutVote
    : nodes.some(other => other.status?.peers.some(peer => peer.pid === node.pid && peer.reachable)));
}

function availabilityOf(nodes) {
  return { available: nodes.filter(node => isAvailable(node, nodes)).length, quorum: Math.floor(nodes.length / 2) + 1 };
}

function summaryOf(nodes, leader, failover) {
  const { available, quorum } = availabilityOf(nodes);
  if (available < quorum) {
    return nodes.filter(node => node.state === 'RUNNING').length >= quorum
      ? ['', `Waiting for a quorum of ${quorum} nodes to start …`]
      : ['lost', `No quorum: ${available} of ${nodes.length} nodes available, ${quorum} required. All jobs stop until you start or resume a node.`];
  }
  const state = leader ? `Node ${leader} is the cluster leader${failover ? `, elected ${failover}` : ''}.` : 'The nodes are electing a leader.';
  const warning = quorumWarning(available, nodes.length, quorum);
  return warning
    ? ['warning', `${state} ${warning}`]
    : [leader ? 'led' : '', `${state} All ${nodes.length} nodes are available, so any one of them can fail.`];
}

function showSummary(tone, text) {
  byId('summary').className = `summary ${tone}`;
  setText(byId('summary'), text);
}

function showSettlements(response) {
  if (!response) {
    return;
  }
  const numbers = response.settlements.map(settlement => settlement.number);
  const isWhole = numbers.every((number, index) => number === numbers[0] + index);
  setText(byId('last'), `up to ${response.last}, ${isWhole ? 'none missing' : 'with gaps'}`);
  byId('settlements').replaceChildren(...response.settlements.slice(-MOST_SETTLEMENTS).toReversed().map(settlement => {
    const row = document.createElement('tr');
    row.append(
      element('td', settlement.number),
      element('td', settlement.pid),
      element('td', settlement.token),
      element('td', time(settlement.at)));
    return row;
  }));
}

function showLinks(nodes, holders) {
  const marks = nodes.map(node => {
    const { name, label } = kindOf(node, holders);
    return { pid: node.pid, kind: { ended: 'gone', silent: 'gone' }[name] ?? name, words: label };
  });
  showCluster(byId('cluster'), marks, linksOf(nodes.filter(node => node.status).map(node => node.status)));
}

/** The demo forwards the requests of the live view to any node that responds. */
function showLiveView(nodes) {
  if (nodes.some(node => node.status)) {
    byId('live-view').href = 'omnipaxos-dashboard/';
  } else {
    byId('live-view').removeAttribute('href');
  }
}

/** A node without a quorum reports an outdated state of the exports, or none. */
function showExports(nodes, outage) {
  const { available, quorum } = availabilityOf(nodes);
  knownOutage = available < quorum ? null : outage ?? knownOutage;
  if (knownOutage) {
    showOutage(knownOutage);
    return;
  }
  const isLost = nodes.filter(node => node.state === 'RUNNING').length < quorum;
  setText(byId('exports'), isLost ? 'No export runs without a quorum.' : 'Waiting for the nodes …');
  byId('exports').classList.toggle('problem', isLost);
  byId('rerun').hidden = true;
  byId('outage').disabled = true;
}

function showOutage({ active, failed, paused, overdue, invalid, unfinished }) {
  const failures = `${count(failed, 'export')} failed.`;
  const delays = Object.entries({ paused, overdue, invalid, unfinished }).filter(([, number]) => number > 0).map(([state, number]) => `${count(number, 'export')} ${state}`);
  setText(byId('exports'), active ? `The storage in Asia is down: ${failures}`
    : failed > 0 ? `The storage works, but ${failures}`
    : `A keyed job exports each tenant on its own schedule. ${delays.join(', ') || 'All exports are OK'}.`);
  byId('exports').classList.toggle('problem', active || failed + invalid + unfinished > 0);
  byId('rerun').hidden = failed + invalid + unfinished === 0;
  setText(byId('rerun'), active || failed + unfinished === 0 ? 'See the cause in the live view' : 'Rerun all in the live view');
  setText(byId('outage'), active ? 'Repair the storage' : 'Make some tenants fail');
  byId('outage').disabled = false;
  byId('outage').onclick = () => act(active ? 'DELETE' : 'PUT', 'outage');
}

function showProblem(text) {
  stateAtProblem = shownState;
  byId('problem').hidden = !text;
  setText(byId('problem'), text ?? '');
}

function show({ nodes, canPause, settlements, outage, runs, faults, startedAt, now }) {
  shownStart ??= startedAt;
  if (startedAt !== shownStart) {
    // A restarted demo is a new cluster, whose tokens and settlements do not continue the old ones.
    location.reload();
    return;
  }
  const pids = nodes.map(node => node.pid);
  const holders = holdersOf(nodes);
  nodes.forEach(node => showNode(node, pids, holders, canPause));
  nodes.forEach(showFacts);
  showLiveView(nodes);
  // Without a response from a running node, recent runs are unknown and must not appear as a gap.
  if (runs.length > 0 || nodes.every(node => node.state !== 'RUNNING')) {
    addRuns(runs);
    addPauses(pausedJobsOf(nodes), now);
    showRuns(byId('timeline'), pids, now);
    showCallbacks(byId('callbacks'), pids);
    showMoves(byId('moves'), faults);
  }
  showSummary(...summaryOf(nodes, holders.get(LEADER_JOB), lastFailover(holders.get(LEADER_JOB), faults)));
  shownState = [byId('summary').className, ...nodes.map(node => node.state)].join();
  if (shownState !== stateAtProblem) {
    showProblem(null);
  }
  showSettlements(settlements);
  showExports(nodes, outage);
  showLinks(nodes, holders);
}

async function act(method, path) {
  try {
    const response = await fetch(path, { method });
    showProblem(response.ok ? null : (await response.json()).detail ?? 'The request was rejected.');
  } catch (unreachable) {
    showSilence();
    showProblem('The demo did not respond to this action.');
  }
}

function showSilence() {
  shownState = null;
  showSummary('lost', 'The demo is not responding. This page shows its last known state.');
}

listen('demo/cluster', show, showSilence);
