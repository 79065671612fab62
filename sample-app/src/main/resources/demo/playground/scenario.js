/** The settings that only this page has. The simulator takes them for comments. */
const PAGE_PREFIX = '# playground:';
const PAGE_SETTINGS = ['compare-with', 'priorities'];
/** The settings that depend on the number of nodes. */
const PER_NODE_SETTINGS = ['read-quorum', 'write-quorum', 'priorities'];

/**
 * A plan of the simulator: lines of settings, and lines such as «1200 crash 3». Comments and unknown lines are kept, and a
 * setting moves no other line, so that the line numbers in the simulator's messages are those of the user's file.
 */
export class Scenario {

  #lines;

  constructor(text) {
    this.#lines = text.replace(/^\uFEFF/, '').trimEnd().split(/\r\n?|\n/);
  }

  /** Returns the value of a setting, or an empty text. */
  get(name) {
    return wordsOf(this.#lines.find(line => wordsOf(line)[0] === name) ?? '').slice(1).join(' ');
  }

  /** Returns it with a setting changed, or removed if the value is empty. */
  with(name, value) {
    const index = this.#lines.findIndex(line => wordsOf(line)[0] === name);
    const line = value === '' ? '' : `${PAGE_SETTINGS.includes(name) ? `${PAGE_PREFIX} ` : ''}${name} ${value}`;
    return of(index < 0 ? [...this.#lines, line] : this.#lines.with(index, line));
  }

  /** Returns it for another number of nodes, which its actions, quorums and priorities would not fit. */
  withNodes(count) {
    return of(this.#lines.filter(line => !isAction(line) && !PER_NODE_SETTINGS.includes(wordsOf(line)[0]))).with('nodes', count);
  }

  /** Returns it with one more action, after all others of the same time. */
  plus(action) {
    const index = this.#lines.findLastIndex(line => !isAction(line) || parseInt(line, 10) <= parseInt(action, 10));
    return of(this.#lines.toSpliced(index + 1, 0, action));
  }

  /** Whether two scenarios differ only in their comments and elections. */
  runsLike(other) {
    const essence = lines => lines.map(wordsOf).filter(([name]) => !['', 'election', 'compare-with'].includes(name)).join(';');
    return essence(this.#lines) === essence(other.#lines);
  }

  toString() {
    return `${this.#lines.join('\n')}\n`;
  }
}

function of(lines) {
  return new Scenario(lines.join('\n'));
}

function wordsOf(line) {
  return (line.startsWith(PAGE_PREFIX) ? line.slice(PAGE_PREFIX.length) : line).replace(/#.*/, '').trim().split(/\s+/);
}

function isAction(line) {
  return /^\s*\d/.test(line);
}

/** All of it in the part of an address that is not sent to any server. */
export function toHash({ scenario, clicks, elections, time }) {
  return `#${new URLSearchParams({
    left: elections[0], right: elections[1] ?? '', time: String(Math.round(time)), plan: scenario.toString(), clicks: clicks.join() })}`;
}

/** What an address holds, null if it holds nothing. */
export function fromHash(hash, known) {
  const values = new URLSearchParams(hash.slice(1));
  if (!values.has('plan')) {
    return null;
  }
  const elections = [values.get('left'), values.get('right')].filter(name => known.includes(name));
  return {
    scenario: new Scenario(values.get('plan')),
    clicks: (values.get('clicks') ?? '').split(',').filter(Boolean),
    elections: elections.length > 0 ? elections : [known[0]],
    time: Math.max(0, Number(values.get('time')) || 0),
  };
}
