/** Checks that the tests of Top-K sketches and t-digests share. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { compareWithHandlers, FOOTER_BYTES, restore } from "./_bf_module.ts";
import type { Command } from "./suite/_fixture.ts";
import { LocalNode } from "./suite/_node.ts";
import { load, save } from "./suite/_snapshots.ts";

/** The value of a key as `DUMP` gives it, without the footer, in hexadecimal. */
export function dumpHex(node: LocalNode, key: string): string {
  const payload = node.run("DUMP", key) as string;
  return Buffer.from(payload.slice(0, -FOOTER_BYTES), "latin1").toString("hex");
}

/** Restores such a value at the key `k`, and returns the reply as text. */
export function restoreHex(node: LocalNode, hex: string): string {
  return restore(node, Buffer.from(hex, "hex").toString("latin1"));
}

/** Flips each bit of a value in turn. It must be refused, or survive `uses` of the key `k` and a reload. */
export function checkBitFlips(
  node: LocalNode,
  hex: string,
  uses: readonly Command[],
): void {
  const bits = hex.length * 4;
  let accepted = 0;
  for (let bit = 0; bit < bits; bit++) {
    const bytes = Buffer.from(hex, "hex");
    bytes[bit >> 3] ^= 1 << (bit & 7);
    if (restoreHex(node, bytes.toString("hex")) !== "OK") continue;
    accepted++;
    for (const command of uses) node.step(command);
    const dumped = dumpHex(node, "k");
    assert.equal(restoreHex(node, dumped), "OK", `bit ${bit}`);
    assert.equal(dumpHex(node, "k"), dumped, `bit ${bit}`);
  }
  assert(accepted > 0 && accepted < bits, `${accepted} were accepted`);
}

/**
 * Runs rounds of commands on a master. One follower replays its effects throughout, and
 * another loads a snapshot before every round. All must save the key `k` as the same bytes.
 */
export async function checkFollowers(
  rounds: readonly (readonly Command[])[],
): Promise<void> {
  const master = await LocalNode.start();
  const replayed = await LocalNode.start();
  const reloaded = await LocalNode.start();
  master.recordEffects();
  for (const [round, commands] of rounds.entries()) {
    load(reloaded, "rdb", save(master, "rdb", () => {}));
    for (const command of commands) master.run(...command);
    const effects = master.takeEffects();
    for (const follower of [replayed, reloaded]) {
      follower.replay(effects);
      assert.deepEqual(follower.state(), master.state(), `round ${round}`);
      assert.equal(dumpHex(follower, "k"), dumpHex(master, "k"));
    }
  }
}

/** Checks that the fast lane runs most of the commands, with the replies and effects of the handlers. */
export async function checkKernels(lines: readonly string[]): Promise<void> {
  for (const protocol of ["2", "3"]) {
    const { handled } = await compareWithHandlers(protocol, {}, lines);
    assert(handled < lines.length / 4, `${handled} handlers ran`);
  }
}
