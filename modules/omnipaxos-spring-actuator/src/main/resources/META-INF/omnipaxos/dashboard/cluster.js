import { millis, span } from './text.js';

const SVG = 'http://www.w3.org/2000/svg';
const [WIDTH, RADIUS, BODY] = [400, 115, 24];
const MARGIN = BODY + 40;

function draw(name, attributes, ...children) {
  const made = document.createElementNS(SVG, name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  made.append(...children);
  return made;
}

/**
 * Links as their nodes see them, each once.
 *
 * @param descriptions of the nodes that are known to answer
 */
export function linksOf(descriptions) {
  const links = new Map();
  for (const { pid, peers } of descriptions) {
    for (const peer of peers) {
      const key = [pid, peer.pid].sort((a, b) => a - b).join('-');
      const other = links.get(key);
      links.set(key, {
        from: pid,
        to: peer.pid,
        isUp: peer.reachable && (other?.isUp ?? true),
        roundTrip: Math.max(millis(peer.roundTrip) ?? 0, other?.roundTrip ?? 0),
      });
    }
  }
  return [...links.values()];
}

/** Returns a warning if nodes have failed and the remaining ones are just a quorum, otherwise null. */
export function quorumWarning(available, members, quorum) {
  return available === quorum && available < members
    ? `Only ${available} of ${members} nodes are available: one more failure loses the quorum.`
    : null;
}

/**
 * Draws nodes in a circle and the links between them.
 *
 * @param nodes each with pid, kind (leader, follower, paused or gone), words and optionally a name
 * @param links from linksOf
 */
export function showCluster(root, nodes, links) {
  const places = new Map(nodes.map(({ pid }, index) => {
    const angle = 2 * Math.PI * index / nodes.length - Math.PI / 2;
    return [pid, nodes.length === 1 ? [WIDTH / 2, 0] : [WIDTH / 2 + RADIUS * Math.cos(angle), RADIUS * Math.sin(angle)]];
  }));
  const heights = [...places.values()].map(([, y]) => y);
  const top = Math.min(...heights) - MARGIN;
  const known = links.filter(({ from, to }) => places.has(from) && places.has(to));
  const drawing = [...known.map(link => drawLink(link, places)), ...nodes.map(node => drawNode(node, places.get(node.pid)))];
  const words = [
    ...nodes.map(node => `${node.name ?? `Node ${node.pid}`}: ${node.words}`),
    ...known.map(link => `link between ${link.from} and ${link.to}: ${inWords(link)}`),
  ].join('; ');
  if (root.getAttribute('aria-label') !== words) {
    root.setAttribute('aria-label', words);
    root.setAttribute('viewBox', `0 ${top} ${WIDTH} ${Math.max(...heights) + MARGIN - top}`);
    root.replaceChildren(...drawing);
  }
}

function inWords(link) {
  return link.isUp ? span(link.roundTrip) : 'fails';
}

function drawLink(link, places) {
  const [[ax, ay], [bx, by]] = [places.get(link.from), places.get(link.to)];
  return draw('g', { class: link.isUp ? 'link' : 'link fails' },
    draw('line', { x1: ax, y1: ay, x2: bx, y2: by }),
    draw('text', { x: (ax + bx) / 2, y: (ay + by) / 2 }, inWords(link)));
}

function drawNode({ pid, name, kind, words }, [x, y]) {
  const outward = distance => (y < 0 ? -BODY + 6 - distance : BODY + distance);
  return draw('g', { class: `mark ${kind}`, transform: `translate(${x} ${y})` },
    draw('circle', { r: BODY }),
    draw('text', { class: 'name' }, pid > 9999 ? `${String(pid).slice(0, 3)}…` : String(pid)),
    // Outside of the circle, where no link is.
    draw('text', { y: outward(16) }, words),
    draw('text', { class: 'host', y: outward(32) }, name?.length > 24 ? `…${name.slice(-23)}` : name ?? ''));
}
