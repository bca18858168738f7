/** The key prefixes that cause most cross-shard transactions. */

import type { Call } from "../../framework/call.ts";
import { type CommandSpec, integer } from "../../framework/spec.ts";
import * as errors from "../../framework/errors.ts";
import { within } from "../../base/sleep.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import type { ClusterNode } from "../node/cluster_node.ts";
import { PREFIXES_QUESTION } from "../transactions/key_prefixes.ts";
import { inCluster } from "./_in_cluster.ts";

/** `CLUSTER HOTPREFIXES` */
export const clusterHotprefixes: CommandSpec = {
  name: "hotprefixes",
  summary: "Returns the key prefixes that cause most cross-shard transactions.",
  since: "0.4.0",
  group: "cluster",
  complexity: "O(N) for N nodes",
  arity: -2,
  flags: ["admin", "noscript", "stale"],
  tips: ["nondeterministic_output"],
  arguments: [integer("count", { optional: true })],
  traits: { scope: "cluster" },
  handler: inCluster(hotprefixesHandler),
};

const COUNT_DEFAULT = 10;
/** A node that takes longer is left out. */
const ANSWER_MS_MAX = 1000;

type Counts = readonly (readonly [prefix: string, count: number])[];

function hotprefixesHandler(call: Call, node: ClusterNode): void {
  if (call.argc > 3) return call.reply.error(errors.SYNTAX);
  const count = call.argc === 3 ? call.argInteger(2) : COUNT_DEFAULT;
  if (count === undefined || count < 1) {
    return call.reply.error("ERR count should be greater than 0");
  }
  const own = node.transactions.clients.prefixes.counts();
  if (!call.canBlock || !node.routing.seesOneServer(call.client)) {
    return replyCounts(call, own, Number(count));
  }
  const { me, nodes } = node.view;
  const ask = (id: string): Promise<Counts> =>
    node.links.ask(id, PREFIXES_QUESTION, "").then(JSON.parse, () => []);
  UnfinishedCommand.replyAfter(call, async () => {
    const others = await Promise.all(
      [...nodes.keys()].filter((id) => id !== me)
        .map((id) => within(ask(id), ANSWER_MS_MAX, [])),
    );
    return (later) =>
      replyCounts(later, [own, ...others].flat(), Number(count));
  });
}

function replyCounts({ reply }: Call, counts: Counts, most: number): void {
  const sums = new Map<string, number>();
  for (const [prefix, count] of counts) {
    sums.set(prefix, (sums.get(prefix) ?? 0) + count);
  }
  const top = [...sums].sort((a, b) => b[1] - a[1]).slice(0, most);
  reply.map(top.length);
  for (const [prefix, count] of top) {
    reply.text(prefix);
    reply.integer(count);
  }
}
