/** Changes of definitions, and the commands that write the data to the disk. */

import { DEFINITIONS } from "../definitions.ts";
import type { Site } from "../site.ts";
import type { Subject } from "./action.ts";

/** Creates, replaces or removes a definition. */
export async function redefine(site: Site, name: string): Promise<void> {
  const { create, remove, isReplaceable } = DEFINITIONS[name];
  const register = site.model.definitions.of(name);
  const current = register.value;
  const creates = current === null || isReplaceable && site.random.chance(0.6);
  const value = creates ? site.model.newValue() : null;
  const acknowledge = register.write(value);
  const command = creates ? create(value) : remove(current);
  const port = site.anyPort();
  const refusal = port === "direct" ? /^READONLY/ : undefined;
  if (await site.command(site.anyNode(), command, port, refusal)) acknowledge();
}

export const definitions: Subject = (site) => ({
  "change a definition": () =>
    redefine(site, site.random.pick(Object.keys(DEFINITIONS))),
});

const BUSY = /in progress|already|is active/;

export const storage: Subject = (site) => ({
  async "save a snapshot"() {
    for (const node of site.nodes) {
      const sentMs = site.nowMs;
      const isSaved = await site.command(node, ["SAVE"], "own", BUSY);
      if (isSaved && !site.isDisturbed) node.disk.noteSaved(sentMs);
    }
  },
  async "start background work"() {
    const node = site.anyNode();
    const isLsm = node.options.storageEngine === "lsm";
    const command = site.random.pick([
      ["BGSAVE"],
      ["BGREWRITEAOF"],
      ...isLsm ? [["LSM", "COMPACT"], ["LSM", "EVICT"]] : [],
    ]);
    if (command[0] === "BGREWRITEAOF") node.disk.noteRewrite();
    await site.command(node, command, "own", BUSY);
  },
  ...!site.isCluster && {
    async "wait for the disk"() {
      const [node] = site.nodes;
      const sentMs = site.nowMs;
      const value = site.model.newValue();
      const acknowledge = site.model.keys.of("synced").write(value);
      const [reply, counts] = await node
        .pipeline([["SET", "synced", value], ["WAITAOF", 1, 0, 3_000]]);
      if (reply === "OK") acknowledge();
      if (reply === "OK" && Number(counts[0]) === 1) {
        node.disk.noteSynced(sentMs);
      }
    },
  },
  "wait": () => site.world.run(3_000),
});
