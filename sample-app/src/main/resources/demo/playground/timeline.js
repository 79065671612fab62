import { set } from './svg.js';

const SHORTEST_MILLIS = 10_000;
/** How far a key moves the time. */
const KEY_MILLIS = { ArrowLeft: -100, ArrowDown: -100, ArrowRight: 100, ArrowUp: 100, PageDown: -1000, PageUp: 1000 };

/** Who led when: for each node when its election said so, and when it held the lease; when two believed it; and the faults. */
export class Timeline {

  /** @param jump called with the time that was selected */
  constructor(root, jump) {
    this.root = root;
    this.jump = jump;
    this.drawn = '';
    root.addEventListener('keydown', event => this.#press(event));
  }

  show(run, time) {
    const end = Math.max(SHORTEST_MILLIS, run.end);
    const state = `${run.leaderships.length} ${run.marks.length} ${end} ${run.frames[0]?.nodes.length}`;
    if (state !== this.drawn || run !== this.run) {
      this.drawn = state;
      this.run = run;
      this.#draw(run, end);
    }
    this.cursors.forEach(cursor => { cursor.style.left = `${100 * time / end}%`; });
    this.time = time;
    set(this.root, { 'aria-valuenow': (time / 1000).toFixed(1), 'aria-valuemax': end / 1000 });
  }

  #press(event) {
    const time = { Home: 0, End: this.run.frames.at(-1)?.at }[event.key] ?? this.time + KEY_MILLIS[event.key];
    if (Number.isFinite(time) && !event.altKey && !event.ctrlKey && !event.metaKey) {
      event.preventDefault();
      this.time = time;
      this.jump(time);
    }
  }

  #draw(run, end) {
    const rows = run.frames[0].nodes.map(({ pid }) => this.#row(`node ${pid}`, [
      ...this.#parts(run, end, 'believed', each => each.believers.includes(pid)),
      ...this.#parts(run, end, 'held', each => each.leaders.includes(pid)),
    ], end));
    const two = this.#row('two elected', this.#parts(run, end, 'two', each => each.believers.length > 1), end);
    const faults = this.#row('faults', this.#marks(run, end), end);
    const scale = document.createElement('div');
    scale.className = 'scale';
    scale.append(...['0 s', `${(end / 2000).toFixed(1)} s`, `${(end / 1000).toFixed(1)} s`].map(text => {
      const mark = document.createElement('span');
      mark.textContent = text;
      return mark;
    }));
    set(this.root, { role: 'slider', tabindex: 0, 'aria-label': 'Time in seconds', 'aria-description': inWords(run) });
    this.root.replaceChildren(...rows.flat(), ...two, ...faults, scale);
    this.cursors = [...this.root.querySelectorAll('.now')];
  }

  #parts(run, end, kind, holds) {
    const parts = [];
    run.leaderships.forEach((each, index) => {
      if (holds(each)) {
        const until = run.leaderships[index + 1]?.at ?? run.end;
        const part = document.createElement('span');
        part.className = kind;
        part.style.left = `${100 * each.at / end}%`;
        part.style.width = `${100 * (until - each.at) / end}%`;
        parts.push(part);
      }
    });
    return parts;
  }

  /** One mark for each time at which the plan does something. */
  #marks(run, end) {
    return [...Map.groupBy(run.marks, mark => mark.at)].map(([at, marks]) => {
      const part = document.createElement('span');
      part.className = marks.some(mark => mark.fault) ? 'mark fault' : 'mark';
      part.style.left = `${100 * at / end}%`;
      part.title = marks.map(mark => mark.text).join('\n');
      return part;
    });
  }

  #row(title, parts, end) {
    const name = document.createElement('span');
    name.textContent = title;
    const row = document.createElement('div');
    row.className = 'row';
    const cursor = document.createElement('span');
    cursor.className = 'now';
    row.append(...parts, cursor);
    row.addEventListener('click', event => {
      const box = row.getBoundingClientRect();
      this.jump(end * (event.clientX - box.left) / box.width);
    });
    return [name, row];
  }
}

/** Who held the lease from when on, when two were elected, and when faults occurred. */
function inWords(run) {
  const changes = run.leaderships.map(({ at, leaders, believers }) => {
    const two = believers.length > 1 ? `, nodes ${believers.join(' and ')} are elected` : '';
    return `from ${(at / 1000).toFixed(1)} s ${leaders.length > 0 ? `node ${leaders[0]} may act` : 'no node may act'}${two}`;
  });
  const faults = [...new Set(run.marks.filter(mark => mark.fault).map(mark => `${(mark.at / 1000).toFixed(1)} s`))];
  return `${changes.join('; ') || 'No node has led yet'}${faults.length > 0 ? `; faults at ${faults.join(', ')}` : ''}`;
}
