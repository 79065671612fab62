/** The bar on top of the page: the cluster's name, the views, and where the data comes from. */
import { OPT_IN } from './actions.js';
import { h } from './dom.js';
import { linkTo } from './route.js';
import { count, zone } from './text.js';

function tabsOf({ counts, members, isEmbedded }) {
  return [
    ['jobs', 'Jobs', counts.jobs],
    ['names', 'Names', counts.names],
    ['locks', 'Locks', counts.locks],
    ['once', 'Run once', counts.runOnce],
    ['nodes', 'Nodes', members.length],
    isEmbedded && ['consensus', 'Consensus'],
  ].filter(Boolean);
}

export function masthead(cluster, view) {
  const current = view === 'job' ? 'jobs' : view;
  const source = cluster.responders.length > 1 ? count(cluster.responders.length, 'node') : cluster.node.name;
  const readOnly = cluster.needsOptIn ? `read-only (for actions, ${OPT_IN})` : 'read-only';
  return [
    h('h1', 'OmniPaxos ', cluster.clusterId !== 'omnipaxos' && h('span', cluster.clusterId)),
    h('nav', { 'aria-label': 'Views' }, tabsOf(cluster).map(([target, label, number]) =>
      h('a', { key: target, href: linkTo(target), 'aria-current': target === current && 'page' }, label, number > 0 && [' ', h('span.count', number.toLocaleString())]))),
    h('small', { id: 'source' }, [cluster.isEmbedded ? 'Embedded mode' : 'Database mode', !cluster.writable && readOnly, `via ${source}`, `times in ${zone()}`].filter(Boolean).join(' · ')),
  ];
}
