/** A server under test: commands that run at once, and the state of its keys. */

import assert from "node:assert/strict";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import { Apply } from "../../../../src/persistence/node/apply.ts";
import type { Server } from "../../../../src/server/server.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { DirectClient } from "../../../property/_direct_client.ts";
import { TestServer } from "../../commands/server_harness.ts";
import {
  creation,
  describe,
  otherTypes,
  withoutBlocking,
} from "./_commands.ts";
import {
  type Command,
  type Fixture,
  type Reply,
  type Run,
  type Sample,
  sorted,
} from "./_fixture.ts";
import { fixtureOf, FIXTURES } from "./_fixtures.ts";
import { parseReplies } from "./_reply.ts";
import { LOG } from "../../../../src/framework/context.ts";

/** Options of the configuration, by name. */
export type Settings = Readonly<Record<string, string>>;

/** All that is known of a key, whatever its name and encoding. */
export interface KeyState {
  readonly type: Reply;
  readonly expiry: Reply;
  readonly digest: Reply;
  /** What the fixture shows of the value, as JSON. */
  readonly value: string;
}

/** The default options, and the fixture's low thresholds if it has any. */
export function settingsOf({ lowThresholds }: Fixture): Settings[] {
  return lowThresholds === undefined ? [{}] : [{}, lowThresholds];
}

/** A client of a server in this process, which bypasses the socket and the fast lane. */
export class Node {
  readonly #client: DirectClient<{ server: Server }>;

  constructor(readonly server: Server) {
    this.#client = new DirectClient({ server });
  }

  /** Runs a command and returns its reply, an error included. */
  send(command: Command): Reply {
    const replies = parseReplies(this.#client.run(...command));
    if (replies.length !== 1) {
      assert.fail(`${replies.length} replies to ${describe(command)}`);
    }
    return replies[0];
  }

  readonly run: Run = (...command) => {
    const reply = this.send(command);
    if (reply instanceof Error) {
      assert.fail(`${describe(command)}: ${reply.message}`);
    }
    return reply;
  };

  /** Like `send`, but never blocks, and checks the invariants of all values. */
  step(command: Command): Reply {
    const replies = withoutBlocking(command).map((each) => this.send(each));
    this.server.effects.close();
    this.check(describe(command));
    return replies.length === 1 ? replies[0] : (replies[2] as Reply[])[0];
  }

  /** Replaces a key with a sample. */
  create(sample: Sample, key: string): void {
    this.run("DEL", key);
    for (const command of sample.commands(key)) this.run(...command);
  }

  /** Replaces all data with the samples of a type and one value of every other type. */
  populate(fixture: Fixture): void {
    this.run("FLUSHALL");
    for (const command of [...otherTypes(), ...creation(fixture)]) {
      this.run(...command);
    }
  }

  /** Checks the invariants of all values in memory. */
  check(what: string): void {
    assert.equal(this.server.core.x.valuesCheck(), 0, `invariants: ${what}`);
  }

  /** The state of a key in the selected database; null if it does not exist. */
  keyState(key: string): KeyState | null {
    const type = this.run("TYPE", key);
    if (type === "none") return null;
    const value = JSON.stringify(fixtureOf(type).show(this.run, key));
    return {
      type,
      expiry: this.run("PEXPIRETIME", key),
      digest: this.run("DEBUG", "DIGEST-VALUE", key),
      value,
    };
  }

  /** The states of some keys, by default of all in the selected database. */
  state(
    keys: readonly string[] = sorted(this.run("KEYS", "*")),
  ): Record<string, KeyState | null> {
    const states = keys.map((key) => [key, this.keyState(key)]);
    this.check(`after reading ${keys.length} keys`);
    return Object.fromEntries(states);
  }

  /** Memory in use, once everything that was deleted has been freed. */
  usedBytes(): number {
    const { core, effects, keyspace } = this.server;
    effects.close();
    keyspace.freeAllRetired(0);
    return core.x.memoryUsed();
  }
}

/** A node on a server of its own, whose clock stands still. */
export class LocalNode extends Node {
  #effects = "";

  private constructor(readonly test: TestServer) {
    super(test.server);
    test.stopRecording();
    for (const { setUp = [] } of FIXTURES) {
      for (const command of setUp) this.run(...command);
    }
  }

  static async start(settings: Settings = {}): Promise<LocalNode> {
    const all = { "enable-debug-command": "yes", save: "", ...settings };
    return new LocalNode(await TestServer.start(all, new MemoryFiles()));
  }

  /** Collects what is propagated from here on, for `takeEffects`. */
  recordEffects(): void {
    this.server.effects.subscribe({
      audience: "log",
      append: (batch) => {
        for (const { resp } of batch.effects()) {
          this.#effects += fromBytes(resp);
        }
      },
      missed: () => assert.fail("effects were lost"),
    });
  }

  /** What was propagated since the last call, as RESP. */
  takeEffects(): string {
    this.server.effects.close();
    const effects = this.#effects;
    this.#effects = "";
    return effects;
  }

  /** Runs commands in RESP as the loading of an append-only file does. */
  replay(resp: string): void {
    const { core } = this.server;
    const ptr = core.x.alloc(resp.length);
    core.view(ptr, resp.length).set(toBytes(resp));
    const apply = new Apply(this.server, LOG);
    apply.begin();
    let stop = "grown";
    let taken = 0;
    for (; stop === "grown"; taken += apply.taken) {
      stop = apply.run(ptr + taken, resp.length - taken);
    }
    assert.deepEqual(
      [stop, apply.failure, taken],
      ["more", undefined, resp.length],
    );
    apply.end();
    core.x.free(ptr);
  }

  /** Moves the clock. */
  elapse(ms: number): void {
    this.test.nowMs += ms;
    this.server.turns.tick();
  }

  /**
   * Repeats `work` and empties the server until memory in use stops growing.
   * Buffers grow in the first rounds only, but a leak grows in every round.
   */
  assertNoLeak(what: string, work: () => void): void {
    const used: number[] = [];
    do {
      assert(used.length < 5, `${what} leaks; bytes in use: ${used}`);
      work();
      this.run("FLUSHALL");
      this.takeEffects();
      used.push(this.usedBytes());
    } while (used.length < 2 || used.at(-1)! > used.at(-2)!);
    const { core: { x }, json } = this.server;
    assert.deepEqual(
      [x.memoryCheck(), x.databasesCheck(), json.count],
      [0, 0, 0],
      what,
    );
  }
}
