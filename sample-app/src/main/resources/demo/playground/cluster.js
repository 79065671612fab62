import { draw, set, setText } from './svg.js';

const CENTRE = 200;
const RADIUS = 140;
const BODY = 22;
const RING = 28;
const MARK = 35;

/** Nodes in a circle, the links between them, and messages on their way. */
export class Cluster {

  /**
   * @param round what the election calls a round: ballot or term
   * @param actions called with what was clicked: node(pid, tool), link(from, to, isOtherWay)
   */
  constructor(root, round, actions) {
    this.root = root;
    this.round = round;
    this.actions = actions;
    this.nodes = new Map();
    this.links = new Map();
    this.dots = draw('g');
    this.isStill = matchMedia('(prefers-reduced-motion: reduce)');
  }

  show(frame, messages, time) {
    if (frame.nodes.length !== this.nodes.size) {
      this.#build(frame.nodes.map(node => node.pid));
    }
    frame.nodes.forEach(node => this.#showNode(node));
    const cuts = new Set(frame.cuts.map(([from, to]) => `${from}-${to}`));
    this.links.forEach(link => this.#showLink(link, cuts));
    this.#showMessages(messages, time);
  }

  #build(pids) {
    this.nodes.clear();
    this.links.clear();
    const scale = Math.min(1, 7 / pids.length);
    const places = new Map(pids.map((pid, index) => {
      const angle = 2 * Math.PI * index / pids.length - Math.PI / 2;
      return [pid, pids.length === 1 ? [CENTRE, CENTRE] : [CENTRE + RADIUS * Math.cos(angle), CENTRE + RADIUS * Math.sin(angle)]];
    }));
    this.places = places;
    const links = pids.flatMap(from => pids.filter(to => from < to).map(to => this.#link(from, to)));
    this.root.replaceChildren(...links, this.dots, ...pids.map(pid => this.#node(pid, scale)));
  }

  #link(a, b) {
    const [ax, ay] = this.places.get(a);
    const [bx, by] = this.places.get(b);
    const [mx, my] = [(ax + bx) / 2, (ay + by) / 2];
    const length = Math.hypot(bx - ax, by - ay);
    const [nx, ny] = [8 * (by - ay) / length, 8 * (ax - bx) / length];
    const half = (x, y) => {
      const [qx, qy] = [(x + mx) / 2, (y + my) / 2];
      const way = draw('line', { x1: x, y1: y, x2: mx, y2: my });
      const bar = draw('line', { class: 'bar', x1: qx - nx, y1: qy - ny, x2: qx + nx, y2: qy + ny });
      return { way, bar };
    };
    const link = { a, b, there: half(ax, ay), back: half(bx, by) };
    const group = draw('g', { class: 'link', tabindex: 0, role: 'button' },
      draw('line', { class: 'hit', x1: ax, y1: ay, x2: bx, y2: by }),
      link.there.way, link.back.way, link.there.bar, link.back.bar);
    group.addEventListener('click', event => {
      const point = new DOMPoint(event.clientX, event.clientY).matrixTransform(this.root.getScreenCTM().inverse());
      const isNearB = Math.hypot(point.x - bx, point.y - by) < Math.hypot(point.x - ax, point.y - ay);
      this.actions.link(a, b, isNearB);
    });
    group.addEventListener('keydown', event => {
      if (event.key === 'Enter') {
        event.preventDefault();
        this.actions.link(a, b, event.shiftKey);
      }
    });
    link.group = group;
    this.links.set(`${a}-${b}`, link);
    return group;
  }

  #node(pid, scale) {
    const [x, y] = this.places.get(pid);
    // The ballot is above the top node, where no link crosses it.
    const side = y < CENTRE - RADIUS + 1 ? -1 : 1;
    const labelAt = direction => (direction < 0 ? -MARK - 7 : MARK + 15);
    const node = {
      name: draw('text', { class: 'name' }, String(pid)),
      marks: draw('text', { class: 'small', y: labelAt(-side) }),
      ballot: draw('text', { class: 'small', y: labelAt(side) }),
      ring: draw('circle', { class: 'ring', r: RING, pathLength: 100, transform: 'rotate(-90)' }),
    };
    node.group = draw('g', { tabindex: 0, role: 'button', transform: `translate(${x} ${y}) scale(${scale})` },
      draw('circle', { class: 'outline', r: MARK + 5 }),
      draw('circle', { class: 'body', r: BODY }),
      draw('circle', { class: 'ring-track', r: RING }), node.ring,
      draw('circle', { class: 'mark-believes', r: MARK }),
      node.name, node.marks, node.ballot);
    node.group.addEventListener('click', () => this.actions.node(pid, null));
    node.group.addEventListener('keydown', event => {
      const tool = { Enter: null, c: 'crash', p: 'pause' }[event.key];
      if (tool !== undefined && !event.ctrlKey && !event.metaKey) {
        event.preventDefault();
        this.actions.node(pid, tool);
      }
    });
    this.nodes.set(pid, node);
    return node.group;
  }

  #showNode(state) {
    const node = this.nodes.get(state.pid);
    const classes = ['node-mark', state.state, state.believes ? 'believes' : '', state.leads ? 'leads' : ''];
    set(node.group, { class: classes.filter(Boolean).join(' '), 'aria-label': describe(state) });
    set(node.ring, { 'stroke-dasharray': `${Math.round(100 * state.waited)} 100` });
    setText(node.marks, marksOf(state));
    setText(node.ballot, state.state === 'up' ? roundOf(state, this.round) : state.state);
  }

  #showLink(link, cuts) {
    const there = cuts.has(`${link.a}-${link.b}`);
    const back = cuts.has(`${link.b}-${link.a}`);
    for (const [half, isCut] of [[link.there, there], [link.back, back]]) {
      set(half.way, { class: isCut ? 'cut' : 'whole' });
      set(half.bar, { visibility: isCut ? 'visible' : 'hidden' });
    }
    const state = there && back ? 'cut' : there ? `cut from ${link.a} to ${link.b}` : back ? `cut from ${link.b} to ${link.a}` : 'connected';
    set(link.group, { 'aria-label': `Link between ${link.a} and ${link.b}: ${state}` });
  }

  #showMessages(messages, time) {
    while (this.dots.childElementCount > messages.length) {
      this.dots.lastElementChild.remove();
    }
    while (this.dots.childElementCount < messages.length) {
      this.dots.append(draw('circle', { r: 5 }));
    }
    messages.forEach((message, index) => {
      const [fx, fy] = this.places.get(message.from);
      const [tx, ty] = this.places.get(message.to);
      const passed = (time - message.at) / (message.until - message.at);
      const way = this.isStill.matches ? 0.4 : message.lost ? passed * 0.4 : passed;
      set(this.dots.children[index], {
        class: `dot ${message.kind}${message.lost ? ' lost' : ''}`,
        cx: (fx + (tx - fx) * way).toFixed(1),
        cy: (fy + (ty - fy) * way).toFixed(1),
      });
    });
  }
}

/** The ballot or term that a node has promised, and its owner. A node enters a term before it votes in it. */
export function roundOf(node, round) {
  if (round === 'term' && node.newestNumber > node.number) {
    return `term ${node.newestNumber}, no vote`;
  }
  if (node.owner === 0) {
    return `no ${round}`;
  }
  return node.vote ? `vote for ${node.owner} (term ${node.number})` : `${round} ${node.number} (node ${node.owner})`;
}

function marksOf(node) {
  return [node.believes ? 'elected' : '', node.leads ? 'may act' : ''].filter(Boolean).join(', ');
}

/** A node in words. */
export function describe(node) {
  if (node.state !== 'up') {
    return `Node ${node.pid} is ${node.state}`;
  }
  const marks = [node.believes ? 'considers itself the leader' : '', node.leads ? 'holds the lease' : ''].filter(Boolean);
  return `Node ${node.pid}: ${marks.join(', ') || 'follower'}`;
}
