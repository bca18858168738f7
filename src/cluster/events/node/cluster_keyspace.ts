/** INFO keyspace for the whole cluster, from the masters of the other shards. */

import type { Call } from "../../../framework/call.ts";
import { keyspaceLines } from "../../../commands/server/info_keyspace.ts";
import { UnfinishedCommand } from "../../../server/clients/unfinished_command.ts";
import type { Links } from "../../bus/links.ts";
import {
  ownKeyspaceField,
  summedKeyspace,
} from "../../topology/keyspace_counts.ts";
import type { ClusterView, ShardView } from "../../topology/view.ts";
import type { Server } from "../../../server/server.ts";
import type { WholeKeyspace } from "../../../framework/services.ts";

const QUESTION = "keyspace";
/** INFO waits so long for a shard, and then uses its last answer. */
const ANSWER_MS_MAX = 250;

/** Asks the other shards for their metrics, and remembers their last answers. */
export class ClusterKeyspace {
  readonly #server: Server;
  readonly #links: Links;
  /** The last answer of each shard. */
  #lines = new Map<string, readonly string[]>();
  /** Nodes with an overdue answer, which are not asked again until it comes or fails. */
  readonly #overdue = new Set<string>();

  constructor(server: Server, links: Links) {
    this.#server = server;
    this.#links = links;
    links.answer(QUESTION, () => keyspaceLines(server).join("\n"));
  }

  /** Blocks the client until the metrics are there. False if no other shard has slots. */
  gather(
    call: Call,
    view: ClusterView,
    reply: (call: Call, whole: WholeKeyspace) => void,
  ): boolean {
    const others = view.shards.filter((shard) =>
      shard !== view.myShard && shard.slotCount > 0
    );
    if (others.length === 0) return false;
    const finish = (later: Call) => {
      const own = keyspaceLines(this.#server);
      reply(later, {
        lines: summedKeyspace([own, ...this.#lines.values()].flat()),
        ownField: ownKeyspaceField(own),
      });
    };
    UnfinishedCommand.replyAfter(call, async () => {
      this.#lines = new Map(
        others.map(({ id }) => [id, this.#lines.get(id) ?? []]),
      );
      await Promise.all(others.map((shard) => this.#ask(shard)));
      return finish;
    });
    return true;
  }

  #ask({ id, master: { id: node } }: ShardView): Promise<void> | undefined {
    if (this.#overdue.has(node)) return undefined;
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#overdue.add(node);
        resolve();
      }, ANSWER_MS_MAX);
      const end = () => {
        clearTimeout(timer);
        this.#overdue.delete(node);
        resolve();
      };
      this.#links.ask(node, QUESTION, "").then((text) => {
        if (this.#lines.has(id)) this.#lines.set(id, text.split("\n"));
        end();
      }, end);
    });
  }
}
