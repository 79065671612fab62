/** Loads the data of the view that the address selects, and shows it below the banner. */
import { banner, staleBanner } from './banner.js';
import * as consensus from './consensus-view.js';
import { byId, h, update } from './dom.js';
import * as job from './job-view.js';
import * as jobs from './jobs-view.js';
import * as locks from './locks-view.js';
import { masthead } from './masthead.js';
import * as names from './names-view.js';
import * as nodes from './nodes-view.js';
import * as once from './once-view.js';
import { poll } from './poll.js';
import { forgetProblems, readCluster } from './responders.js';
import { currentRoute, linkTo } from './route.js';
import { RequestFailure } from './server.js';
import { capitalized, count } from './text.js';

const PERIOD_MILLIS = 2000;

/** A view has `load(params)`, which reads its data, and `render(data, context)`. */
const VIEWS = new Map(Object.entries({ jobs, job, names, locks, once, nodes, consensus }));

/** The last complete response: the cluster, and the route with its data or the node's refusal. */
let latest = null;
let shownPage = null;

/** Filters and paging stay on the same page. */
const pageOf = ({ view, params }) => JSON.stringify([view, params.job, params.key]);

function message(text) {
  return h('section.panel', h('p.empty', text, ' ', h('a', { href: linkTo('jobs') }, 'Show all jobs')));
}

async function loadView({ view, params }) {
  try {
    return VIEWS.has(view) ? { data: await VIEWS.get(view).load(params) } : { refusal: 'There is no such view.' };
  } catch (failure) {
    if ([400, 404].includes(failure.status) && failure.explanation) {
      return { refusal: capitalized(failure.explanation).replace(/\.?$/, '.') };
    }
    throw failure;
  }
}

function content(route, isStale) {
  const { cluster, data, refusal } = latest;
  if (pageOf(latest.route) !== pageOf(route)) {
    return message('This view is not available until the node responds.');
  }
  return refusal ? message(refusal) : VIEWS.get(route.view).render(data, { cluster, params: route.params, isStale, onChange });
}

function show(route, failure) {
  const cluster = latest?.cluster;
  update(byId('banner'), failure ? staleBanner(failure, cluster?.at) : banner(cluster, route.view === 'jobs'));
  document.body.classList.toggle('stale', Boolean(failure));
  const status = failure ? 'Offline' : cluster.problemCount > 0 && count(cluster.problemCount, 'problem');
  document.title = [status, cluster?.clusterId, 'OmniPaxos live view'].filter(Boolean).join(' · ');
  if (!cluster) {
    return;
  }
  update(byId('masthead'), masthead(cluster, route.view));
  update(byId('view'), h('div.stack', { key: pageOf(route) }, content(route, Boolean(failure))));
  if (shownPage !== null && shownPage !== pageOf(route)) {
    // As after loading a page, the keyboard continues with the new content.
    byId('view').focus({ preventScroll: true });
    scrollTo(0, 0);
  }
  shownPage = pageOf(route);
}

async function refresh() {
  const address = location.hash;
  const route = currentRoute();
  let failure = null;
  try {
    // One after the other, so that a round robin gives a repeated request to the next node.
    latest = { cluster: await readCluster(), route, ...await loadView(route) };
  } catch (caught) {
    if (!(caught instanceof RequestFailure)) {
      throw caught;
    }
    failure = caught;
  }
  // Otherwise the user has moved on, and the next refresh is already due.
  if (location.hash === address) {
    show(route, failure);
  }
}

function onChange() {
  forgetProblems();
  refreshNow();
}

const refreshNow = poll(refresh, PERIOD_MILLIS);
addEventListener('hashchange', refreshNow);
