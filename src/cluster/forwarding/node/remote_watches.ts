/** WATCH for keys of other nodes, and the check of those keys by a cross-shard transaction. */

import { concatenated, fromBytes, toBytes } from "../../../base/byte_string.ts";
import { frameOf } from "../../../base/resp/encoder.ts";
import type { Client } from "../../../framework/client.ts";
import type { CommandEntry } from "../../../framework/entries.ts";
import type { Watched } from "../../transactions/node/batches.ts";
import { OK } from "../../transactions/statements/resp.ts";
import { type Details, ForwardedRequest, type Pipeline } from "../pipeline.ts";
import type { ClientCommands } from "./client_commands.ts";
import { frameTexts } from "./frame_request.ts";

/** A transaction without keys, which tells whether the watched ones have changed. */
const CHECK = ["MULTI", "UNWATCH", "EXEC"].map((name) => frameOf([name]));

/** Whether a proxy client's EXEC is that check, whose asker has locked the watched slots. */
export function isWatchCheck(queue: Client["queue"]): boolean {
  return queue.length === 1 && queue[0].entry.traits.watch === "ends";
}

/** Adds a request whose reply is short, and resolves to that reply. */
function ask(
  pipeline: Pipeline,
  commands: Uint8Array[],
  target: number | string,
  details: Omit<Details, "sink">,
): Promise<string> {
  return new Promise((resolve) => {
    let reply = "";
    const sink = (bytes: Uint8Array, isComplete: boolean): void => {
      reply += fromBytes(bytes);
      if (isComplete) resolve(reply);
    };
    const all = { ...details, replyCount: commands.length, sink };
    const bytes = concatenated(commands);
    pipeline.add(new ForwardedRequest(bytes, target, true, all));
  });
}

/** Has the keys of the WATCH in the current frame watched in their shards. */
export function watchElsewhere(
  state: ClientCommands,
  entry: CommandEntry,
): void {
  const { pipeline, pipeline: { watches }, server: { core } } = state;
  const map = pipeline.upstream.map();
  const groups = Map.groupBy(
    frameTexts(core).slice(1),
    (key) => map.leaderOf(core.slotOf(key)),
  );
  const whenApart = (): Promise<Uint8Array> => {
    watches.isLost = true;
    return Promise.resolve(toBytes(OK));
  };
  const replies = [...groups.values()].map((keys) => {
    const others = keys.map((key) => core.slotOf(key));
    const details = { others, watch: "begins", whenApart } as const;
    return ask(pipeline, [frameOf(["WATCH", ...keys])], others[0], details);
  });
  const reply = Promise.all(replies).then((all) => {
    const error = all.find((one) => one !== OK);
    watches.isLost ||= error !== undefined;
    return error ?? OK;
  });
  state.waitFor(entry, { reply });
}

/** The keys that a client watches, here and elsewhere; undefined if there are none. */
export function watchedBy(state: ClientCommands): Watched | undefined {
  const { client, pipeline, pipeline: { watches }, server } = state;
  const nodes = state.transaction!.watched;
  if (nodes.size === 0) return undefined;
  return {
    slots: [...nodes.keys()],
    isUnchanged: async (map) => {
      // A node does not see the changes of keys that have left it.
      const hasMoved = [...nodes].some(([slot, node]) =>
        map.leaderOf(slot) !== node
      );
      if (hasMoved || watches.isLost) return false;
      const watch = { unwatchedReply: "*-1\r\n" };
      const replies = await Promise.all(
        watches.nodes.map((node) => ask(pipeline, CHECK, node, { watch })),
      );
      return replies.every((reply) => reply === `*1\r\n${OK}`) &&
        !client.isDirtyCas && !server.watches.anyExpired(client);
    },
  };
}
