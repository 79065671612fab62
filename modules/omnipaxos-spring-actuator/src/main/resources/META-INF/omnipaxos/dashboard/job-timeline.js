/** The recorded runs of a job as a lane: runs by node, failures, missed times and handovers. */
import { h } from './dom.js';
import { handoverOf, isAdopted, reasonOf, timesOf } from './job-text.js';
import { drawLane, drawScale, seriesOf } from './lanes.js';
import { inWords, millis, moment, roughly } from './text.js';

const [SECOND, MINUTE] = [1000, 60_000];
/** A record keeps this many consecutive runs. Older failures would stretch the lane over a time whose other runs are unknown. */
const CONSECUTIVE_RUNS = 10;
const KINDS = { SUCCEEDED: null, RUNNING: 'running', SKIPPED: 'skipped' };

function ticksOf(runs, cluster) {
  return runs.toReversed().map(run => {
    const at = Date.parse(run.startedAt);
    return {
      at,
      until: run.outcome === 'RUNNING' ? cluster.now : at + (millis(run.duration) ?? 0),
      pid: run.node.pid,
      name: run.node.name,
      token: run.fencingToken,
      colour: cluster.colourOf(run.node),
      kind: run.outcome in KINDS ? KINDS[run.outcome] : 'failed',
      title: `${run.key ? `${run.key}: ` : ''}${inWords(run.outcome)}, ${moment(at)} on ${run.node.name}`,
      handover: run.handover && handoverOf(run, cluster),
    };
  });
}

/**
 * The bar of a recent run reaches the present while its node holds the job. After a longer time, the node may have another token. The
 * keys of a keyed job each have their own token, and so no bar.
 */
function barsOf(job, ticks, { now, members }) {
  const series = job.keys ? [] : seriesOf(ticks);
  const last = series.at(-1);
  if (last && last.pid === job.holder?.pid && now - last.until < MINUTE && members.some(member => member.pid === last.pid && member.reachable)) {
    last.until = now;
  }
  return series;
}

function gapsOf(job, series) {
  const handovers = series.slice(1).filter(each => each.handover)
    .map(({ from, handover }) => ({ from, until: from, kind: 'handover', title: handover }));
  return [...handovers, ...job.passed.map(passed => ({
    from: Date.parse(passed.first),
    until: Date.parse(passed.last),
    kind: passed.outcome === 'MISSED' ? 'outage' : 'skipped',
    title: `${inWords(passed.outcome)}: ${timesOf(passed)}. ${reasonOf(passed)}`,
  }))];
}

/** Since when all runs are known. A lane that began earlier would look empty where the job has run. Of several keys, the busiest decides. */
function knownSince({ runs, passed }) {
  if (runs.length === 0) {
    return Date.parse(passed[0].last);
  }
  const limits = [...Map.groupBy(runs, run => run.key).values()].flatMap(ofKey => ofKey[CONSECUTIVE_RUNS - 1] ?? []);
  return Math.max(...[runs.at(-1), ...limits].map(run => Date.parse(run.startedAt)));
}

function laneOf(job, cluster) {
  const { now } = cluster;
  const ticks = ticksOf(job.keys ? job.runs : job.runs.slice(0, CONSECUTIVE_RUNS), cluster);
  // The margin keeps the first mark inside the lane.
  const range = Math.max(SECOND, (now - knownSince(job)) / 0.97);
  const series = barsOf(job, ticks, cluster);
  const { parts, description } = drawLane({ start: now - range, now, series, gaps: gapsOf(job, series), ticks });
  return { range, lane: h('div.lane', { role: 'img', 'aria-label': description }, parts) };
}

const isEmpty = job => job.runs.length === 0 && job.passed.length === 0;
const whyEmpty = job => (job.recorded || job.keys ? 'No runs yet' : `Its runs are known only to ${(!isAdopted(job) && job.holder?.name) || 'the node that runs it'}`);

export function smallTimeline(job, cluster) {
  if (isEmpty(job)) {
    return h('small', whyEmpty(job));
  }
  const { range, lane } = laneOf(job, cluster);
  return h('div.spark', h('small', { title: 'The period that the timeline covers' }, `−${roughly(range)}`), lane);
}

export function largeTimeline(job, cluster) {
  if (isEmpty(job)) {
    return null;
  }
  const { range, lane } = laneOf(job, cluster);
  return h('div.padded.large', lane, h('div.scale', drawScale(cluster.now - range, cluster.now)));
}

export function legend() {
  return h('ul.legend', { 'aria-hidden': 'true' }, Object.entries({ run: 'run', failed: 'failed', running: 'running', outage: 'missed', skipped: 'skipped', handover: 'handover' })
    .map(([kind, label]) => h(`li.${kind}`, label)));
}
