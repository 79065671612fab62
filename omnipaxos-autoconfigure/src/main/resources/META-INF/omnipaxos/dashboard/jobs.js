import { element, millis, moment, setText, span } from './text.js';

const rows = new Map();

/** A job that is this late is shown as overdue; a failover takes less. */
const OVERDUE_MILLIS = 10_000;

function stateOf(job) {
  const states = [
    job.runningSince && `running since ${moment(job.runningSince)}`,
    job.paused && 'paused',
    job.runRequested && 'run requested',
    millis(job.overdue) > OVERDUE_MILLIS && `overdue by ${span(millis(job.overdue))}`,
    job.problem && job.problem.reason.toLowerCase().replace('_', ' '),
    !job.declared && 'not declared on this node',
  ];
  return states.filter(Boolean).join(', ') || 'idle';
}

function lastRunOf({ lastRun: run, recorded }) {
  if (!run) {
    return recorded ? 'none yet' : 'known only to its leader';
  }
  const duration = run.duration ? ` in ${span(millis(run.duration))}` : '';
  return `${run.outcome.toLowerCase().replace('_', ' ')}${duration}: ${moment(run.startedAt)}, node ${run.node}, token ${run.fencingToken}`;
}

/** Rows are kept, so that an update neither steals the focus nor swallows a click. */
function createRow(name, act) {
  const row = {
    tr: element('tr'), schedule: element('td'), state: element('td'), last: element('div'), error: element('div', '', 'problem'),
    next: element('td'), actions: element('td'), run: element('button', 'Run now'), pause: element('button'), paused: false,
  };
  const last = element('td');
  const buttons = element('div', '', 'buttons');
  const send = action => act(`jobs/${action}?job=${encodeURIComponent(name)}`);
  row.run.addEventListener('click', () => send('run'));
  row.pause.addEventListener('click', () => send(row.paused ? 'resume' : 'pause'));
  last.append(row.last, row.error);
  buttons.append(row.run, row.pause);
  row.actions.append(buttons);
  row.tr.dataset.job = name;
  row.tr.append(element('td', name), row.schedule, row.state, last, row.next, row.actions);
  return row;
}

/** Shows the scheduled jobs. The function `act` posts to a path below the page. */
export function showJobs({ node, writable }, act) {
  const jobs = node.jobs ?? [];
  const body = document.getElementById('jobs');
  document.getElementById('scheduling').hidden = jobs.length === 0;
  document.getElementById('job-actions').hidden = !writable;
  if (JSON.stringify(jobs.map(job => job.name)) !== JSON.stringify([...rows.keys()])) {
    rows.clear();
    jobs.forEach(job => rows.set(job.name, createRow(job.name, act)));
    body.replaceChildren(...[...rows.values()].map(row => row.tr));
  }
  for (const job of jobs) {
    const row = rows.get(job.name);
    row.paused = job.paused;
    row.actions.hidden = !writable;
    row.run.disabled = !job.declared;
    setText(row.schedule, job.schedules.join('; ') + (job.leadership ? `, on the holder of ${job.leadership}` : ''));
    setText(row.state, stateOf(job));
    setText(row.last, lastRunOf(job));
    setText(row.error, job.lastRun?.error ?? '');
    setText(row.next, job.nextRun ? moment(job.nextRun) : '–');
    setText(row.pause, job.paused ? 'Resume' : 'Pause');
  }
}
