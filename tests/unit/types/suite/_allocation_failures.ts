/** Commands that run out of memory at each of their allocations in turn. */

import assert from "node:assert/strict";
import { scaled } from "../../../_support/mod.ts";
import { describe, keysOf } from "./_commands.ts";
import type { Command } from "./_fixture.ts";
import { LocalNode, type Settings } from "./_node.ts";

/** A heap so small that the code for a nearly full one runs. */
const HEAP_PAGES = 1000;
/** A command's allocations fail one by one up to this one, and then at growing intervals. */
const EXHAUSTIVE_MAX = scaled(40);

/** A server whose allocations fail, and one that replays its effects with enough memory. */
export class FailingPair {
  failures = 0;

  private constructor(readonly node: LocalNode, readonly replica: LocalNode) {
    node.server.core.x.memoryLimitPages(HEAP_PAGES);
    node.recordEffects();
  }

  static async start(settings: Settings = {}): Promise<FailingPair> {
    return new FailingPair(
      await LocalNode.start(settings),
      await LocalNode.start(settings),
    );
  }

  #replay(): void {
    this.replica.replay(this.node.takeEffects());
  }

  /**
   * Runs a command with one more allocation allowed each time, until it is not refused.
   * @param mayBePartial a refused command may keep changes, if it propagates them
   * @param sent the request that runs the command and returns its reply
   */
  exhaust(
    command: Command,
    mayBePartial: boolean = false,
    sent: Command = command,
  ): void {
    const { node } = this;
    const { x } = node.server.core;
    const keys = keysOf(command);
    this.#replay();
    const before = node.state(keys);
    const dump = (): string =>
      keys.map((key) =>
        `${node.run("PEXPIRETIME", key)} ${node.run("DUMP", key)}`
      ).join();
    const dumped = dump();
    for (
      let allowed = 0;;
      allowed += allowed < EXHAUSTIVE_MAX ? 1 : allowed >> 1
    ) {
      const what = `${describe(command)}, after ${allowed} allocations`;
      x.memoryFailAfter(allowed);
      const reply = node.step(sent);
      const hasFailed = x.memoryFailAfter(-1) > 0;
      if (!(reply instanceof Error && reply.message.startsWith("OOM "))) {
        // Another error must not be due to the lack of memory.
        if (hasFailed && reply instanceof Error) {
          assert.equal(String(reply), String(node.step(sent)), what);
        }
        this.#replay();
        if (hasFailed) {
          assert.deepEqual(node.state(keys), this.replica.state(keys), what);
        }
        return;
      }
      assert(hasFailed, what);
      this.failures++;
      if (mayBePartial) this.#replay();
      assert.equal(node.takeEffects(), "", what);
      // Equal payloads are quicker to compare, but a value may have several.
      if (!mayBePartial && dump() === dumped) continue;
      assert.deepEqual(
        node.state(keys),
        mayBePartial ? this.replica.state(keys) : before,
        what,
      );
    }
  }
}
