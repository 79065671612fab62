/** Jobs and their runs in words. */
import { count, millis, moment, relative, span } from './text.js';

const PASSED = {
  NO_LEADER: 'No node could start the job in time',
  NOT_DECLARED: 'The code of the leading node lacked the job',
  PREVIOUS_RUN: 'An earlier run was still in progress',
  SCHEDULER_BUSY: 'The scheduler had no free thread',
  PAUSED: 'The job was paused',
  DISABLED: 'The schedule was switched off',
};
const HANDOVERS = {
  INTERRUPTED: 'the previous run lost its node or its lease',
  ABANDONED: 'the previous run timed out or was cancelled',
  MOVED: 'the leadership changed between two runs, as in a restart, a failover or rebalancing',
  NEW_TOKEN: 'the same node was elected again',
};

const TRIGGERS = { CATCH_UP: 'catch-up', RERUN: 'automatic rerun', MANUAL: 'requested', MANUAL_RERUN: 'requested rerun' };

export function triggerOf({ trigger, attempt }) {
  return trigger === 'MANUAL_RERUN' && attempt > 1 ? `attempt ${attempt}` : TRIGGERS[trigger];
}

export function titleOf({ job, key }) {
  return key === null || key === undefined ? job : `${job} / ${key}`;
}

/** Every node tries an adopted ShedLock method, whichever holds its name. */
export const isAdopted = job => Boolean(job.leadership?.startsWith('shedlock:'));

/** The node reports a missing leader as a job's problem only after a minute, so that a failover raises no alert. */
const lacksLeader = (job, cluster) => !cluster.leader || (job.leadership && !job.holder && !isAdopted(job));

/** The node's state, made more precise. Of a job without a record, other nodes know only that it has a holder. */
export function stateOf(job, cluster) {
  const isUnlisted = job.state === 'INVALID' && job.keys?.invalid === 0;
  if ((isUnlisted || ['OK', 'RUNNING', 'UNFINISHED'].includes(job.state)) && lacksLeader(job, cluster)) {
    return 'NO_LEADER';
  }
  if (isUnlisted) {
    return 'KEYS_NOT_LISTED';
  }
  return job.state === 'OK' && !job.recorded && !job.keys && !job.lastRun && (isAdopted(job) || job.holder?.pid !== cluster.node.pid) ? 'UNRECORDED' : job.state;
}

export function scheduleOf(job) {
  const period = text => span(millis(text)).replace(/(\.0(?= s))|( 0 \w+$)/, '');
  return job.keys ? count(job.keys.total, 'key') : job.schedules.map(schedule => schedule
    .replace(/^fixedRate (PT\S+)/, (_, rate) => `every ${period(rate)}`)
    .replace(/^fixedDelay (PT\S+)/, (_, delay) => `${period(delay)} after each run`)).join('; ');
}

/** The distance of a next run from now. One that has not started lies in the past. */
export function dueOf(time, now) {
  return relative(time, now).replace(/.* ago$/, 'due $&');
}

/** Such as "2 failed, 1 paused". */
export function keyCounts(keys) {
  return ['failed', 'hung', 'overdue', 'missed', 'invalid', 'paused', 'running']
    .filter(state => keys[state] > 0).map(state => `${keys[state].toLocaleString()} ${state}`).join(', ');
}

/** The wait for the run of a former leadership, or null. */
export function waitOf({ waitingFor: wait }) {
  return wait ? `Waiting for the earlier run on ${wait.host ?? `node ${wait.node}`}, which ${wait.alive ? 'is still at work' : 'does not respond'}`
    + (wait.until ? `, at most until ${moment(wait.until)}` : '') : null;
}

export function withoutPackage(exception) {
  return exception?.replace(/^(?:[a-z_]\w*\.)+(?=[A-Z])/, '');
}

/** The root cause of a run's failure. */
export function causeOf(run) {
  return withoutPackage(run?.rootCause ?? run?.error);
}

export function reasonOf(passed) {
  return PASSED[passed.reason] ?? passed.reason;
}

export function timesOf({ first, last, count: times }) {
  return times === 1 ? moment(first) : `${count(times, 'time')} from ${moment(first)} to ${moment(last)}`;
}

export function handoverOf({ node, fencingToken, handover: { from, fromToken, cause } }, { members }) {
  const move = from.pid === node.pid ? `Stayed on ${node.name}` : `Moved from ${from.name} to ${node.name}`;
  const former = members.find(member => member.name === from.name);
  const fate = !former ? `. ${from.name} has left the cluster` : former.reachable ? '' : `. ${from.name} does not respond`;
  return `${move}, token ${fromToken} → ${fencingToken}: ${HANDOVERS[cause] ?? cause}${fate}`;
}
