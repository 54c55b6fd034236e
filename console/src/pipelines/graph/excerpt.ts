import type { Topology } from './connected';

/** A graph with more streams is unreadable, and slow to lay out. */
export const streamsMax = 100;

export const isStream = ({ node_type }: Topology['nodes'][number]) => node_type !== 'Source' && node_type !== 'Sink';

/** The first streams whose name contains the text, with the sources and sinks. */
export function excerpt(topology: Topology, text: string): Topology {
  const wanted = text.toLowerCase().replaceAll(' ', '');
  let count = 0;
  const nodes = topology.nodes.filter(
    (node) => !isStream(node) || (node.name.toLowerCase().includes(wanted) && ++count <= streamsMax),
  );
  const ids = new Set(nodes.map(({ id }) => id));
  return { ...topology, nodes, edges: topology.edges.filter(({ from, to }) => ids.has(from) && ids.has(to)) };
}
