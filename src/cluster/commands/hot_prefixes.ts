/** The key prefixes that cause most cross-shard transactions. */

import type { Call } from "../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  oneOf,
  token,
} from "../../framework/spec.ts";
import * as errors from "../../framework/errors.ts";
import { within } from "../../base/sleep.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import type { ClusterNode } from "../node/cluster_node.ts";
import {
  type PrefixCounts,
  PREFIXES_QUESTION,
} from "../transactions/key_prefixes.ts";
import {
  adviceFor,
  hotOf,
  SCRIPT_RATES_QUESTION,
} from "../transactions/script_rates.ts";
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
  arguments: [
    oneOf("output", [integer("count"), token("advice", "ADVICE")], {
      optional: true,
    }),
  ],
  traits: { scope: "cluster" },
  handler: inCluster(hotprefixesHandler),
};

const COUNT_DEFAULT = 10;
/** A node that takes longer is left out. */
const ANSWER_MS_MAX = 1000;

function hotprefixesHandler(call: Call, node: ClusterNode): void {
  if (call.argc > 3) return call.reply.error(errors.SYNTAX);
  const { prefixes, scripts } = node.transactions.clients;
  if (call.argc === 3 && call.argIs(2, "advice")) {
    const own = scripts.rates();
    return sumOverNodes(call, node, SCRIPT_RATES_QUESTION, own, replyAdvice);
  }
  const count = call.argc === 3 ? call.argInteger(2) : COUNT_DEFAULT;
  if (count === undefined || count < 1) {
    return call.reply.error("ERR count should be greater than 0");
  }
  const own = prefixes.counts();
  const reply = (call: Call, counts: PrefixCounts): void =>
    replyCounts(call, counts, Number(count));
  if (!node.routing.seesOneServer(call.client)) reply(call, own);
  else sumOverNodes(call, node, PREFIXES_QUESTION, own, reply);
}

/** Replies with the sums of all nodes that answer, or with this node's if the client cannot wait. */
function sumOverNodes(
  call: Call,
  { links, view: { me, nodes } }: ClusterNode,
  question: string,
  own: PrefixCounts,
  reply: (call: Call, sums: PrefixCounts) => void,
): void {
  if (!call.canBlock) return reply(call, own);
  const ask = (id: string): Promise<PrefixCounts> =>
    links.ask(id, question, "").then(JSON.parse, () => []);
  UnfinishedCommand.replyAfter(call, async () => {
    const others = await Promise.all(
      [...nodes.keys()].filter((id) => id !== me)
        .map((id) => within(ask(id), ANSWER_MS_MAX, [])),
    );
    const sums = new Map<string, number>();
    for (const [prefix, count] of [own, ...others].flat()) {
      sums.set(prefix, (sums.get(prefix) ?? 0) + count);
    }
    return (later) => reply(later, [...sums]);
  });
}

function replyCounts(
  { reply }: Call,
  counts: PrefixCounts,
  most: number,
): void {
  const top = [...counts].sort((a, b) => b[1] - a[1]).slice(0, most);
  reply.map(top.length);
  for (const [prefix, count] of top) {
    reply.text(prefix);
    reply.integer(count);
  }
}

function replyAdvice({ reply }: Call, rates: PrefixCounts): void {
  const hot = hotOf(rates);
  reply.array(hot.length);
  for (const [prefix, rate] of hot) reply.text(adviceFor(prefix, rate));
}
