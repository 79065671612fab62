/** The requests of the page. All addresses are relative to it. */
import { queryOf } from './route.js';

const READ_MILLIS = 5000;
const READ_ATTEMPTS = 3;
/** A node responds to an action within ten seconds, even if the action continues. */
const ACTION_MILLIS = 20_000;
/** With this header, Spring Security responds with 401 instead of a login form or prompt. */
const HEADERS = { 'X-Requested-With': 'XMLHttpRequest' };

/** A request without a usable response. */
export class RequestFailure extends Error {
  /**
   * @param status the HTTP status, or 0 without a response
   * @param explanation the node's message, if it sent one
   */
  constructor(status, explanation) {
    super(status ? `HTTP ${status}` : 'no response');
    this.explanation = explanation;
    this.status = status;
    this.isDenied = status === 401 || status === 403;
  }
}

async function send(path, options = {}, timeout = READ_MILLIS) {
  try {
    const response = await fetch(path, { headers: HEADERS, cache: 'no-store', redirect: 'manual', signal: AbortSignal.timeout(timeout), ...options });
    const text = await response.text();
    // A redirect or a page in place of data comes from a login.
    const isLogin = response.type === 'opaqueredirect' || (response.ok && text.trimStart().startsWith('<'));
    return { status: isLogin ? 401 : response.status, text };
  } catch {
    return { status: 0, text: '' };
  }
}

function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** Repeats a request that fails quickly, because a load balancer may have chosen a node that is starting or stopping. */
async function get(path, bodyOf) {
  const deadline = performance.now() + READ_MILLIS;
  for (let attempt = 1; ; attempt++) {
    const { status, text } = await send(path);
    const body = parse(bodyOf(text));
    if (status === 200 && body) {
      return body;
    }
    if ([400, 401, 403].includes(status) || attempt === READ_ATTEMPTS || performance.now() >= deadline) {
      throw new RequestFailure(status, body?.message);
    }
  }
}

/** The consensus state of the node that responds. It comes as one server-sent event. */
export function readState() {
  return get('state?brief=true', text => text.slice(text.indexOf('{')));
}

/** Reads a section of the endpoint. */
export function read(section, params = {}) {
  return get(`data/${section}${queryOf(params)}`, text => text);
}

/**
 * Returns the headers to try in turn for Spring Security's CSRF token, if the application has one. It usually expects the masked token,
 * but its setup for single-page applications expects the value of the cookie.
 */
async function csrfHeaders() {
  const { status, text } = await send('csrf');
  // The application's JSON mapper decides the names of the fields.
  const fields = Object.entries((status === 200 && parse(text)) || {});
  const [name, token] = [/^header.?name$/i, /^token$/i].map(pattern => fields.find(([field]) => pattern.test(field))?.[1]);
  const cookie = /(?:^|; )XSRF-TOKEN=([^;]+)/.exec(document.cookie)?.[1];
  return name ? [...new Set([token, cookie ?? token])].map(value => ({ [name]: value })) : [{}];
}

/**
 * Returns whether the page's own routes perform actions, and otherwise the address of the endpoint, if the page can reach it. That address
 * could belong to another application if a proxy has renamed the page.
 */
export async function readActionRoute() {
  const { direct, endpoint } = await get('action-route', text => text);
  return { direct, endpoint: !direct && location.pathname.endsWith('/omnipaxos-dashboard/') ? endpoint : null };
}

/** The request to the endpoint lacks the usual header, because a browser sends its HTTP Basic login to another path only after a challenge. */
function actionRequest({ action, ...fields }, endpoint, csrf) {
  const query = queryOf(fields);
  return endpoint ? {
    path: endpoint,
    headers: { 'Content-Type': 'application/json', Accept: 'application/json', ...csrf },
    body: JSON.stringify({ action, ...Object.fromEntries(new URLSearchParams(query)) }),
  } : { path: `actions/${action}${query}`, headers: { ...HEADERS, ...csrf } };
}

/**
 * Sends an action of the endpoint, and returns its outcome and message. A refusal that names the leader has changed nothing, and is
 * repeated up to `retries` times, because a load balancer may give the next request to that node.
 */
export async function post(fields, { endpoint }, retries) {
  const tokens = await csrfHeaders();
  for (let left = retries; ;) {
    const { path, ...request } = actionRequest(fields, endpoint, tokens[0]);
    const { status, text } = await send(path, { method: 'POST', ...request }, ACTION_MILLIS);
    const answer = parse(text);
    if (!answer?.outcome) {
      const failure = new RequestFailure(status);
      tokens.shift();
      if (!failure.isDenied || tokens.length === 0) {
        throw failure;
      }
    } else if (answer.outcome !== 'REFUSED' || !answer.leader || left-- <= 0) {
      return answer;
    }
  }
}
