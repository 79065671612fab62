/** Builds elements from data, and updates the page in place. Strings always become text nodes, never markup. */

export const byId = id => document.getElementById(id);

const HANDLERS = ['onclick', 'oninput', 'onchange', 'onsubmit'];

const present = children => children.flat(Infinity).filter(child => child || child === 0).map(child => (child instanceof Node ? child : String(child)));

/**
 * Creates an element, such as `h('a.quiet', { href }, 'text')`. Children that are null or false are left out.
 *
 * @param selector the tag, followed by classes
 * @param content optionally the attributes, then the children. The attribute `key` identifies an element across updates
 */
export function h(selector, ...content) {
  const [tag, ...classes] = selector.split('.');
  const made = document.createElement(tag);
  const attributes = content[0]?.constructor === Object ? content.shift() : {};
  if (classes.length > 0) {
    made.className = classes.join(' ');
  }
  made.append(...present(content));
  for (const [name, value] of Object.entries(attributes)) {
    if (name === 'key' || name === 'value' || HANDLERS.includes(name)) {
      made[name] = value;
    } else if (name === 'style') {
      Object.assign(made.style, value);
    } else if (value !== false && value !== null && value !== undefined) {
      made.setAttribute(name, value === true ? '' : value);
    }
  }
  return made;
}

/** Gives an element new children, but keeps the nodes that match, and with them the focus, the selection and typed text. */
export function update(parent, ...children) {
  const identity = node => `${node.nodeName} ${node.key ?? ''}`;
  const reusable = new Map();
  for (const node of parent.childNodes) {
    reusable.set(identity(node), [...reusable.get(identity(node)) ?? [], node]);
  }
  const wanted = present(children).map(child => {
    const fresh = child instanceof Node ? child : new Text(child);
    const old = reusable.get(identity(fresh))?.shift();
    return old ? adopt(old, fresh) : fresh;
  });
  for (const node of [...reusable.values()].flat()) {
    if (node.contains(document.activeElement)) {
      // The keyboard continues from the nearest part that stays.
      Object.assign(parent.closest('tr, section') ?? byId('view'), { tabIndex: -1 }).focus({ preventScroll: true });
    }
    node.remove();
  }
  arrange(parent, wanted);
}

/** Moving a node would drop its focus and selection, so the others move around it. */
function arrange(parent, wanted) {
  const fixed = wanted.find(node => node.contains(document.activeElement)) ?? wanted.find(isSelected);
  let next = parent.firstChild;
  for (const node of wanted) {
    if (node === next || node === fixed) {
      next = node.nextSibling;
    } else {
      parent.insertBefore(node, next);
    }
  }
}

function isSelected(node) {
  const selection = getSelection();
  return selection.type === 'Range' && node.isConnected && selection.containsNode(node, true);
}

/** A selection in the part before the first difference stays. */
function replaceText(node, text) {
  if (node.data !== text) {
    let same = 0;
    while (node.data[same] === text[same]) {
      same++;
    }
    node.replaceData(same, node.length - same, text.slice(same));
  }
}

function adopt(old, fresh) {
  if (old instanceof Text) {
    replaceText(old, fresh.data);
    return old;
  }
  // The user decides whether details are open, and an element that took over the focus must keep it.
  for (const name of new Set([...old.getAttributeNames(), ...fresh.getAttributeNames()].filter(each => each !== 'open' && each !== 'tabindex'))) {
    const value = fresh.getAttribute(name);
    if (value === null) {
      old.removeAttribute(name);
    } else if (name === 'style') {
      // The content security policy forbids the attribute, but not the property.
      old.style.cssText = value;
    } else if (old.getAttribute(name) !== value) {
      old.setAttribute(name, value);
    }
  }
  HANDLERS.forEach(name => { old[name] = fresh[name]; });
  const value = fresh.matches('input, select') ? fresh.value : null;
  update(old, ...fresh.childNodes);
  if (value !== null && old !== document.activeElement) {
    old.value = value;
  }
  return old;
}
