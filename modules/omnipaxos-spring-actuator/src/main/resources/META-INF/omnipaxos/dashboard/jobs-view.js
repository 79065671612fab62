/** The first screen: all jobs, with problems on top, and the leader tasks. */
import { jobTable } from './job-table.js';
import { read } from './server.js';
import { pageQuery } from './table.js';
import { taskTable } from './task-table.js';

export const load = params => read('jobs', pageQuery(params));

export function render(page, context) {
  return [
    jobTable('Job', page, 'There are no jobs. A method with @LeaderOnly and @Scheduled appears here, unless run records are turned off.', context),
    taskTable(context.cluster),
  ];
}
