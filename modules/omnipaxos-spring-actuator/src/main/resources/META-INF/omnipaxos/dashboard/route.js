/** The address of a view is in the fragment, such as `#job?name=billing`, so that links and the back button work behind any proxy. */

const HOME = 'jobs';

export function currentRoute() {
  const [, view, query] = /^#?([^?]*)\??(.*)$/.exec(location.hash);
  return { view: view || HOME, params: Object.fromEntries(new URLSearchParams(query)) };
}

/** Leaves out parameters without a value. */
export function queryOf(params) {
  const query = new URLSearchParams(Object.entries(params).filter(([, value]) => (value ?? '') !== '')).toString();
  return query && `?${query}`;
}

export function linkTo(view, params = {}) {
  return `#${view}${queryOf(params)}`;
}

/** A link to the current view with some parameters changed. */
export function linkWith(changes) {
  const { view, params } = currentRoute();
  return linkTo(view, { ...params, ...changes });
}

/** Changes parameters without a new entry in the browser's history. */
export function replaceParams(changes) {
  history.replaceState(null, '', linkWith(changes));
  dispatchEvent(new Event('hashchange'));
}
