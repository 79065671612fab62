/** Answers "is my work running?", and links to each problem. */
import { h } from './dom.js';
import { titleOf } from './job-text.js';
import { briefText } from './problem-text.js';
import { identityOf } from './responders.js';
import { linkTo } from './route.js';
import { count, moment, relative } from './text.js';

/** More problems than this are folded, so that the jobs stay on the first screen. */
const UNFOLDED = 4;

/** For each kind of problem, in the order of the banner: its label, the noun that it counts, and the state of the keys that have it. */
const KINDS = {
  CLUSTER: ['Cluster', 'cluster problem'],
  CALLBACK_OVERDUE: ['Callback', 'overdue callback'],
  TASK_STUCK: ['Task', 'stuck task'],
  TASK_FAILING: ['Task', 'failing task'],
  JOB_FAILED: ['Failed', 'failed job', 'FAILED'],
  JOB_HUNG: ['Hung', 'hung job', 'HUNG'],
  JOB_OVERDUE: ['Overdue', 'overdue job', 'OVERDUE'],
  LOCK_STUCK: ['Stuck lock', 'stuck lock'],
  NAME_VACANT: ['Vacant', 'vacant name'],
  LISTENER_FAILED: ['Listener', 'failed listener'],
  LISTENER_STOPPED: ['Listener', 'stopped listener'],
  SUPPLIER_FAILING: ['Key list', 'failing key list'],
  RUN_ONCE_UNFINISHED: ['Run once', 'unfinished run-once id'],
  JOB_MISSED: ['Missed', 'missed schedule', 'MISSED'],
  JOB_UNFINISHED: ['Unfinished', 'unfinished job'],
  KEY_INVALID: ['Invalid key', 'invalid key', 'INVALID'],
  NODE_STANDBY: ['Standby', 'standby node'],
  JOB_PAUSED: ['Paused', 'paused job', 'PAUSED'],
};

const kindOf = problem => KINDS[problem.kind] ?? ['Problem', 'other problem'];
const isError = problem => problem.severity === 'ERROR' || problem.kind === 'JOB_HUNG';

/** The text and the address of the link to a problem. */
function targetOf(problem) {
  const { job, key, name, lock, id, node } = problem;
  if (job !== null) {
    return problem.count > 1 ? [`${job} (${count(problem.count, 'key')})`, linkTo('job', { job, state: kindOf(problem)[2] })]
      : [titleOf(problem), linkTo('job', { job, key: problem.kind === 'KEY_INVALID' ? null : key })];
  }
  return lock !== null ? [lock, linkTo('locks', { filter: lock })]
    : id !== null ? [id, linkTo('once', { filter: id })]
    : name !== null ? [name, linkTo('names', { filter: name })]
    : [node?.name ?? 'Nodes', linkTo('nodes')];
}

function line(problem, cluster) {
  const [text, href] = targetOf(problem);
  const message = (problem.count > 1 && problem.key !== null ? `${problem.key}: ` : '') + briefText(problem, cluster);
  return h('li', { key: identityOf(problem) },
    h(`span.badge.${isError(problem) ? 'bad' : 'warn'}`, kindOf(problem)[0]),
    h('a', { href, title: text }, text),
    // Only these messages are shown in full on another page.
    h(problem.job === null ? 'span.message' : 'span.message.brief', { title: message }, message),
    problem.since && h('small', { title: `since ${moment(problem.since)}` }, relative(problem.since, cluster.now)));
}

function sorted(problems) {
  const rank = problem => Object.keys(KINDS).indexOf(problem.kind);
  return problems.toSorted((one, other) => isError(other) - isError(one) || rank(one) - rank(other) || identityOf(one).localeCompare(identityOf(other)));
}

function verdict({ leader, problemCount, counts, members, responders, tasks, recordsRuns = true, unrecordedOn = [] }, problems) {
  // A node that has responded recently has reported the failures of its own jobs.
  const unseen = unrecordedOn.filter(node => !responders.includes(node.pid)).map(node => node.name);
  const hasUnseenTask = tasks.some(({ id }) => tasks.every(task => task.id !== id || task.state === 'STANDBY'));
  const all = unseen.length > 0 || hasUnseenTask ? 'All recorded work' : 'All work';
  if (problems.length === 0 && leader && !recordsRuns) {
    return ['unknown', 'Jobs are not checked', `This node keeps no run records. It knows of no other problem, and ${leader.name} leads.`];
  }
  if (problems.length === 0 && leader) {
    const work = [counts.jobs > 0 && count(counts.jobs, 'job'), counts.keys > 0 && count(counts.keys, 'key'), counts.names > 0 && count(counts.names, 'name')];
    const hint = unseen.length > 0 ? ` Open this page on ${unseen.join(', ')} to check the jobs whose runs are not recorded.` : '';
    return ['good', `${all} is running`, `${work.filter(Boolean).join(', ') || 'No jobs'} on ${count(members.length, 'node')}. ${leader.name} leads.${hint}`];
  }
  const numbers = new Map();
  for (const problem of problems) {
    const [, noun] = kindOf(problem);
    numbers.set(noun, (numbers.get(noun) ?? 0) + (problem.kind === 'KEY_INVALID' ? problem.count : 1));
  }
  const summary = problemCount > problems.length ? count(problemCount, 'problem')
    : [...numbers].map(([noun, number]) => count(number, noun)).join(', ');
  const areAll = kind => problems.every(problem => problem.kind === kind);
  return !leader ? ['bad', 'Work is not running: no leader is known', summary]
    : problems.some(isError) ? ['bad', 'Some work needs attention', summary]
    : areAll('NODE_STANDBY') ? ['warn', `${all} is running`, summary]
    : areAll('CLUSTER') ? ['warn', recordsRuns ? `${all} is running, but the cluster needs attention` : 'The cluster needs attention', summary]
    : ['warn', areAll('JOB_PAUSED') ? `${all} is running or paused` : 'Some work needs attention', summary];
}

function frame(tone, headline, summary, ...content) {
  return h(`div.banner.${tone}`, h('p.verdict', h('strong', { id: 'summary', role: 'status' }, headline), ' ', h('span', summary)), content);
}

/** The first screen lists the problems, and the other views link to that list. */
export function banner(cluster, isFirstScreen) {
  const problems = sorted(cluster.problems);
  const [tone, headline, summary] = verdict(cluster, problems);
  if (problems.length === 0 || !isFirstScreen) {
    return frame(tone, headline, problems.length > 0 ? h('a', { href: linkTo('jobs') }, summary) : summary);
  }
  const lines = problems.map(problem => line(problem, cluster));
  const folded = lines.length > UNFOLDED + 1 ? lines.splice(UNFOLDED) : [];
  const unlisted = cluster.problemCount - problems.length;
  return frame(tone, headline, summary, h('ul.problems', lines), folded.length > 0 && h('details',
    h('summary', count(folded.length + unlisted, 'more problem')),
    h('ul.problems', folded),
    unlisted > 0 && h('small', `The lists of jobs, names and locks show the remaining ${unlisted}.`)));
}

/** Replaces the verdict when nothing current is known. `since` is the time of the last response, if there was one. */
export function staleBanner(failure, since) {
  const age = since ? `This page shows the state of ${moment(since)}.` : '';
  return failure.isDenied
    ? frame('stale', 'Your login has expired or lacks the permission', [`${age} `, h('button', { type: 'button', onclick: () => location.reload() }, 'Log in again')])
    : frame('stale', failure.status === 503 && failure.explanation ? 'The node has not started yet' : 'The node is not responding', `${age} Retrying (${failure.message}).`);
}
