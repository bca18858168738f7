/** How many nodes of a machine take the clients of its shared port (decision 0040). */

/** With more, an operation would take over twice the messages that it takes on twelve cores. */
const ENTRY_NODES_MAX = 5;

/** The default: one for each doubling of the cores. */
export function entryNodeCount(cores: number): number {
  return Math.min(Math.max(1, Math.ceil(Math.log2(cores))), ENTRY_NODES_MAX);
}
