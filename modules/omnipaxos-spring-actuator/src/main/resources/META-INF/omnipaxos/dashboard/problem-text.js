/** The messages of problems. The node writes them for its log and its endpoint, with the fix in the endpoint's terms. */
import { withoutPackage } from './job-text.js';
import { capitalized } from './text.js';

const BUTTONS = { 'run-job': 'Run now', 'rerun-job': 'Rerun', 'rerun-keys': 'Rerun all', 'cancel-job': 'Cancel run', 'resume-job': 'Resume',
  'rerun-unfinished': 'Rerun unfinished', 'dismiss-unfinished': 'Dismiss all' };
const ERROR = ' Error: ';

/** The whole message, with the names of this page's buttons and of nodes. The text of an exception stays as it is. */
export function fullText({ message }, cluster) {
  const [advice, ...error] = message.split(ERROR);
  const reworded = cluster.withNames(advice).replace(/(?:the action )?\b((?:run|rerun|cancel|resume)-job|rerun-keys|(?:rerun|dismiss)-unfinished)\b/g, (_, action) => `“${BUTTONS[action]}”`);
  return [capitalized(reworded), ...error].join(ERROR);
}

/** For a job, only what has happened and its root cause. The job's page has the rest. */
export function briefText(problem, cluster) {
  const text = fullText(problem, cluster);
  if (problem.job === null || ['KEY_INVALID', 'SUPPLIER_FAILING'].includes(problem.kind)) {
    return text;
  }
  const [sentence] = text.split('. ');
  const error = text.includes(ERROR) && text.slice(text.indexOf(ERROR) + ERROR.length);
  return error ? `${sentence}: ${withoutPackage(error.split('; caused by ').at(-1))}` : sentence;
}
