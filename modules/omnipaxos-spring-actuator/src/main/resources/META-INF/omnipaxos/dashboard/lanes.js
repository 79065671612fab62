/** Draws where a job ran over time. The live view and the demo share this code. */
import { h } from './dom.js';
import { moment, span } from './text.js';

const COLOURS = 6;

/** The same colour for a node wherever it is shown. */
export function colourOf(node, nodes) {
  return nodes.includes(node) ? `colour-${nodes.indexOf(node) % COLOURS}` : 'colour-none';
}

/**
 * Groups runs into unbroken series under one token. A series ends with its last run, not when the cluster detects the failure, and no
 * node's opinion about the leader is involved.
 *
 * @param runs oldest first, each with pid, token, at and optionally until
 * @param longestPause the time without a run that ends a series
 */
export function seriesOf(runs, longestPause = Infinity) {
  const series = [];
  for (const run of runs) {
    const last = series.at(-1);
    const until = run.until ?? run.at;
    if (last?.pid === run.pid && last.token === run.token && run.at - last.until <= longestPause) {
      last.until = Math.max(last.until, until);
    } else {
      series.push({ ...run, from: run.at, until });
    }
  }
  return series;
}

/**
 * Returns the parts of a lane, and a description for those who cannot see it.
 *
 * @param series the bars, each with from, until, name, token and colour
 * @param gaps periods without a run, each with from, until, kind, title and optionally a label
 * @param ticks the runs, each with at and colour, and optionally until, kind and title
 */
export function drawLane({ start, now, series, gaps, ticks }) {
  const percent = at => 100 * (Math.min(Math.max(at, start), now) - start) / (now - start);
  const place = (from, until) => ({ left: `${percent(from)}%`, width: until === undefined ? '' : `${percent(until) - percent(from)}%` });
  const bars = series.filter(each => each.until > start).map(({ name, token, colour, from, until }) => h(`div.bar.${colour}`,
    { style: place(from, until), title: `${name}, token ${token}, from ${moment(from)} for ${span(until - from)}` },
    h('span', `${name} `, h('b.token', `token ${token}`))));
  const holes = gaps.filter(each => each.until > start).map(({ kind, title, label, from, until }) =>
    h('div', { class: `gap ${kind}`, style: place(from, until), title }, label && h('span', label)));
  const marks = ticks.filter(each => (each.until ?? each.at) > start).map(({ kind, colour, title, at, until }) =>
    h('i', { class: kind ? `${colour} ${kind}` : colour, style: place(at, until), title }));
  const notable = [...bars, ...holes, ...marks.filter(mark => mark.classList.length > 1)];
  return { parts: [...bars, ...holes, ...marks], description: notable.map(part => part.title).join('; ') || 'No runs yet' };
}

/** The times at the start, the middle and the end of a lane. */
export function drawScale(start, now) {
  return [start, (start + now) / 2, now].map(at => h('span', moment(at)));
}
