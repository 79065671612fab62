import { h, update } from './dashboard/dom.js';
import { colourOf, drawLane, drawScale, seriesOf } from './dashboard/lanes.js';
import { element, setText, span, time } from './dashboard/text.js';

const RANGE_MILLIS = 60_000;
/** A run that is this late counts as an outage. */
const LATE_MILLIS = 1000;
/** How long a node may take to react to a stop. */
const STOP_MILLIS = 2000;
const KEPT_RUNS = 90;
const SHOWN_MOVES = 9;
const SHOWN_CALLBACKS = 5;
const CALLBACKS = ['elected', 'revoked'];
export const LEADER_TASK = 'relay';

/** The recent runs of each job, oldest first. */
const history = new Map();
/** The recent moments at which a job was seen to be paused. The nodes report only the current state. */
let pauses = [];

/** Merges runs into the history, which therefore outlives the nodes that reported them. */
export function addRuns(runs) {
  for (const job of new Set(runs.map(run => run.job))) {
    const all = [...history.get(job) ?? [], ...runs.filter(run => run.job === job)];
    const distinct = new Map(all.map(run => [`${run.pid} ${run.at}`, run]));
    history.set(job, [...distinct.values()].sort((one, other) => one.at - other.at).slice(-KEPT_RUNS));
  }
}

export function addPauses(jobs, now) {
  pauses = [...pauses.filter(({ at }) => at > now - 2 * RANGE_MILLIS), ...[...new Set(jobs)].map(job => ({ job, at: now }))];
}

function gapsOf(series, now, longestPause) {
  return series
    .map((before, index) => ({ before, after: series[index + 1], from: before.until, until: series[index + 1]?.from ?? now }))
    .filter(gap => gap.after || gap.until - gap.from > longestPause);
}

function describeGap(job, { after, from, until }, longestPause) {
  const isPaused = pauses.some(pause => pause.job === job && pause.at > from && pause.at <= until);
  const cause = isPaused ? 'paused' : until - from > longestPause ? 'outage' : '';
  return {
    from,
    until,
    kind: `${cause} ${after ? '' : 'open'}`,
    label: isPaused ? 'paused' : span(until - from),
    title: `No run for ${span(until - from)}${isPaused ? ', because the job was paused' : ''}`,
  };
}

function showLane(lane, job, longestPause, pids, now) {
  const ticks = (history.get(job) ?? []).map(run => ({ ...run, name: `Node ${run.pid}`, colour: colourOf(run.pid, pids) }));
  const series = seriesOf(ticks, longestPause);
  const gaps = gapsOf(series, now, longestPause).map(gap => describeGap(job, gap, longestPause));
  const { parts, description } = drawLane({ start: now - RANGE_MILLIS, now, series, gaps, ticks });
  lane.setAttribute('aria-label', description);
  lane.replaceChildren(...parts);
}

/** Draws a lane for each job. */
export function showRuns(root, pids, now) {
  for (const row of root.querySelectorAll('[data-job]')) {
    showLane(row.querySelector('.lane'), row.dataset.job, Number(row.dataset.period) + LATE_MILLIS, pids, now);
  }
  root.querySelector('.scale').replaceChildren(...drawScale(now - RANGE_MILLIS, now));
}

/** Lists the latest calls of the callbacks, oldest first. */
export function showCallbacks(list, pids) {
  const calls = CALLBACKS.flatMap(callback => history.get(callback) ?? []).sort((one, other) => one.at - other.at);
  update(list, calls.slice(-SHOWN_CALLBACKS).map(({ job, pid, token, at }) =>
    h(`li.${job}.${colourOf(pid, pids)}`, h('b', `Node ${pid} ${job}`), h('span', `${time(at)}, token ${token}`))));
}

/** Describes the time from a fault of the former holder to the election of the next one, or returns null if either is unknown. */
function failoverOf(job, before, after, faults) {
  const election = (history.get(`elected ${job}`) ?? history.get('elected') ?? [])
    .find(({ pid, token }) => pid === after.pid && token === after.token);
  // A stopping node still finishes its run.
  const fault = faults.findLast(({ pid, action, at }) =>
    pid === before.pid && at <= election?.at && at >= before.until - (action === 'stop' ? STOP_MILLIS : 0));
  return fault ? `${span(election.at - fault.at)} after the ${fault.action}` : null;
}

/** Describes how long the change to this cluster leader took, or returns null if no fault has caused it. */
export function lastFailover(leader, faults) {
  const [before, after] = seriesOf(history.get(LEADER_TASK) ?? [], Infinity).slice(-2);
  return after && after.pid === leader ? failoverOf(LEADER_TASK, before, after, faults) : null;
}

/** Lists the changes of holder, newest first. */
export function showMoves(list, faults) {
  const moves = [...history]
    .filter(([job]) => !CALLBACKS.some(callback => job.startsWith(callback)))
    .flatMap(([job, runs]) => gapsOf(seriesOf(runs), 0, Infinity).map(gap => ({ job, ...gap })))
    .filter(({ before, after }) => before.token !== after.token)
    .sort((one, other) => other.until - one.until)
    .slice(0, SHOWN_MOVES);
  [...list.children].slice(moves.length).forEach(line => line.remove());
  moves.forEach(({ job, before, after, until }, index) => {
    const line = list.children[index] ?? list.appendChild(element('li'));
    if (!line.firstChild) {
      line.append(element('time'), element('span'));
    }
    setText(line.firstChild, time(until));
    const failover = failoverOf(job, before, after, faults);
    setText(line.lastChild,
      `${job}: node ${before.pid} → ${after.pid}, token ${before.token} → ${after.token}${failover ? `, elected ${failover}` : ''}`);
  });
}
