/**
 * Combines the responses of the nodes behind a load balancer. Some facts, such as a stopped listener, are known to only one node, and
 * must not come and go with each request.
 */
import { colourOf } from './lanes.js';
import { read, readActionRoute, readState } from './server.js';

const MEMORY_MILLIS = 30_000;
/** The kinds of problems that are not in the log, so that not every node knows them. */
const LOCAL_KINDS = ['LISTENER_STOPPED', 'LISTENER_FAILED', 'RUN_ONCE_UNFINISHED', 'SUPPLIER_FAILING', 'KEY_INVALID', 'JOB_OVERDUE', 'LOCK_STUCK',
  'CALLBACK_OVERDUE', 'TASK_STUCK', 'TASK_FAILING'];

/** The latest overview of each node, and the latest row of each unrecorded job from the node that runs it. */
const overviews = new Map();
const unrecordedJobs = new Map();
/** The names of present and former members. */
const names = new Map();
/** A node keeps its colour when others leave, when its name becomes known, and when a restart in database mode gives it another pid. */
const colouredNodes = new Set();
let followedPid = null;
let actionRoute = { at: -Infinity };

function remember(memory, key, value) {
  memory.set(key, { value, at: performance.now() });
}

function recall(memory) {
  memory.forEach(({ at }, key) => performance.now() - at > MEMORY_MILLIS && memory.delete(key));
  return new Map([...memory].map(([key, { value }]) => [key, value]));
}

/** Only the message distinguishes the problems of one node's tasks, callbacks or listeners. */
export function identityOf({ kind, job, name, lock, id, node, message }) {
  return JSON.stringify([kind, job, name, lock, id, node?.pid, (job ?? name ?? lock ?? id) === null && message]);
}

/** Drops the remembered problems, which an action may have solved. */
export function forgetProblems() {
  overviews.forEach(entry => { entry.value = { ...entry.value, problems: [] }; });
}

/** Messages mention a node as "node 2" or "node 2 (app-2)". Other text in parentheses stays. */
function withName(mention, name, label) {
  return !name ? mention : label && label !== name ? `${name} (${label})` : name;
}

function localProblems({ problems, node }) {
  return problems.filter(problem => LOCAL_KINDS.includes(problem.kind) || unrecordedJobs.has(problem.job)
    || (problem.kind === 'CLUSTER' && problem.node?.pid === node.pid));
}

async function readOverview() {
  const overview = await read('overview');
  remember(overviews, overview.node.pid, overview);
  overview.members.forEach(member => names.set(member.pid, member.name));
  const isPresent = pid => pid === overview.node.pid || overview.members.some(member => member.pid === pid && member.reachable);
  overviews.forEach((_, pid) => isPresent(pid) || overviews.delete(pid));
  return overview;
}

/** Returns the overview with the local problems that other nodes have reported recently, and with lookups for nodes. */
export async function readCluster() {
  const overview = await readOverview();
  if (overview.writable && performance.now() - actionRoute.at > MEMORY_MILLIS) {
    actionRoute = { ...await readActionRoute(), at: performance.now() };
  }
  // With a constant number of requests, a round robin could give the overview to the same node forever.
  return clusterOf(overview.members.length > 1 && Math.random() < 0.5 ? await readOverview() : overview);
}

function clusterOf(overview) {
  const recent = recall(overviews);
  const problems = new Map(overview.problems.map(problem => [identityOf(problem), problem]));
  const unlisted = overview.problemCount - overview.problems.length;
  [...recent.values()].flatMap(localProblems)
    .forEach(problem => problems.has(identityOf(problem)) || problems.set(identityOf(problem), problem));
  const members = overview.members.toSorted((one, other) => one.name.localeCompare(other.name, [], { numeric: true }) || one.pid - other.pid);
  const isEmbedded = overview.mode === 'EMBEDDED';
  const colourKey = ({ pid, name }) => (isEmbedded ? pid : names.get(pid) ?? name);
  members.forEach(member => colouredNodes.add(colourKey(member)));
  const hasRoute = Boolean(actionRoute.direct || actionRoute.endpoint);
  return {
    ...overview,
    actionRoute,
    writable: overview.writable && hasRoute,
    needsOptIn: overview.writable && !hasRoute,
    members,
    isEmbedded,
    now: Date.parse(overview.at),
    problems: [...problems.values()],
    problemCount: problems.size + unlisted,
    tasks: [...recent.values()].flatMap(({ tasks = [], node }) => tasks.map(task => ({ ...task, node }))),
    responders: [...recent.keys()],
    nameOf: pid => names.get(pid) ?? (isEmbedded ? `node ${pid}` : 'a former node'),
    withNames: text => text.replace(/\b[Nn]ode (\d+)\b(?: \(([^()]+)\))?/g, (whole, pid, label) => withName(whole, names.get(Number(pid)), label)),
    colourOf: node => colourOf(colourKey(node), [...colouredNodes]),
  };
}

/** Only the node that runs a job without a record knows its runs. */
export function bestKnown(job) {
  if (job.recorded) {
    return job;
  }
  if (job.lastRun || job.runningSince) {
    remember(unrecordedJobs, job.job, job);
  }
  const known = recall(unrecordedJobs).get(job.job);
  return known?.paused === job.paused ? known : job;
}

/** Reads the consensus state from the same node as before, for as long as it responds. */
export async function readFollowedState() {
  let state = await readState();
  for (let tries = 3 * overviews.size; followedPid !== null && state.node?.pid !== followedPid && tries > 0; tries--) {
    state = await readState();
  }
  followedPid = state.node?.pid ?? null;
  return state;
}
