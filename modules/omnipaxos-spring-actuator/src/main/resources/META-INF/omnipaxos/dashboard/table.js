/** Tables with filter, sort and paging. The node does that work, and the address keeps the parameters. */
import { h } from './dom.js';
import { choice } from './parts.js';
import { linkWith, replaceParams } from './route.js';

export const PAGE_SIZE = 25;

/** The parameters of a request for the page that the address selects. */
export function pageQuery({ filter, state, sort, offset }) {
  return { filter, state, sort, offset, limit: PAGE_SIZE };
}

export function filterField(label, { filter = '' }) {
  const oninput = event => replaceParams({ filter: event.target.value, offset: null });
  return h('input', { type: 'search', name: 'filter', value: filter, placeholder: label, 'aria-label': label, autocomplete: 'off', spellcheck: 'false', oninput });
}

/** The first of the orders is the default. */
export function sortChoice(orders, params) {
  return choice('Sort', 'sort', orders, params.sort ?? Object.keys(orders)[0]);
}

/**
 * On a narrow screen, each row becomes a card with the titles of the columns as labels.
 *
 * @param columns each with a title, a function `cell` of the item, and optionally a class name `kind`; false ones are left out
 * @param rowOf the attributes of an item's row, with its `key`
 */
export function table(id, columns, items, rowOf) {
  const shown = columns.filter(Boolean);
  return h('table', { id, key: id },
    h('thead', h('tr', shown.map(({ title, kind }) => h('th', { scope: 'col', class: kind }, h('span', title))))),
    h('tbody', items.map(item => h('tr', rowOf(item),
      shown.map(({ title, kind, cell }) => h('td', { class: kind, 'data-title': title }, cell(item)))))));
}

/** A table with its pager, or a sentence if there are no items. `reachable` limits the items that can be paged to. */
export function pagedTable(id, columns, { items, total, offset, reachable = total }, rowOf, empty, params) {
  if (items.length === 0) {
    return h('p.empty', total > 0 || params.filter || params.state
      ? ['Nothing matches. ', h('a', { href: linkWith({ filter: null, state: null, offset: null }) }, 'Show all')]
      : empty);
  }
  const end = offset + items.length;
  const step = (label, isPossible, target) => h('a.button', { key: label, href: linkWith({ offset: (isPossible ? target : offset) || null }), 'aria-disabled': !isPossible && 'true' }, label);
  return [table(id, columns, items, rowOf), total > items.length && h('nav.pager', { 'aria-label': 'Pages' },
    h('span', `${(offset + 1).toLocaleString()}–${end.toLocaleString()} of ${total.toLocaleString()}`, end >= reachable && end < total && '. Use the filter to see others.'),
    step('Previous', offset > 0, Math.max(0, offset - PAGE_SIZE)),
    step('Next', end < Math.min(total, reachable), end))];
}
