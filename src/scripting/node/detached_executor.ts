/**
 * Runs commands that are given as byte strings, outside any client's turn, and returns
 * their replies instead of sending them. Cross-shard transactions use it.
 */

import { assert } from "../../base/assert.ts";
import {
  NEXT_OUT_OF_MEMORY,
  OUTPUT_OVER_LIMIT,
  PARSER_STATE_BYTES,
  PARSER_TRUSTED,
} from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { Handler } from "../../framework/spec.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { ArgumentWriter, HeapFull } from "../mod.ts";
import type { Server } from "../../server/server.ts";
import type { Context } from "../../framework/context.ts";

/** Its methods throw `OutOfMemory`. */
export class DetachedExecutor {
  readonly #server: Server;
  readonly #writer: ArgumentWriter;
  /** By full name, whatever `rename-command` says. */
  readonly #entries: ReadonlyMap<string, CommandEntry>;
  readonly #output: number;
  readonly #parser: number;

  constructor(server: Server) {
    this.#server = server;
    this.#writer = new ArgumentWriter(server.core);
    this.#entries = new Map(
      server.table.entries.map((entry) => [entry.fullName, entry]),
    );
    this.#output = server.core.x.outputNew();
    this.#parser = server.core.x.alloc(PARSER_STATE_BYTES);
    if (this.#output === 0 || this.#parser === 0) throw new OutOfMemory();
    server.core.view(this.#parser, PARSER_STATE_BYTES).fill(0);
    server.core.x.parserSetFlags(this.#parser, PARSER_TRUSTED);
  }

  entryOf(fullName: string): CommandEntry | undefined {
    return this.#entries.get(fullName);
  }

  /** Calls `work` in an argument frame of its own. The other methods need one. */
  inFrame<Value>(work: (call: Call) => Value): Value {
    const { core: { x }, executor: { call } } = this.#server;
    if (x.framePush() === 0) throw new OutOfMemory();
    const { client, entry } = call;
    try {
      this.#writer.begin(x.frameRoom(0));
      return work(call);
    } finally {
      call.endNested();
      call.client = client;
      call.entry = entry;
      this.#writer.end();
      x.outputClear(this.#output);
      x.outputSelect(0);
      x.framePop();
    }
  }

  /** Makes these the arguments of the frame. */
  load(args: readonly string[]): void {
    try {
      if (this.#writer.fillWith(args) !== undefined) throw new OutOfMemory();
    } catch (error) {
      throw error instanceof HeapFull ? new OutOfMemory() : error;
    }
    this.#server.core.x.frameSetCount(args.length);
  }

  /** Makes each command of valid RESP the frame in turn. `run` must not load anything. */
  forEachCommand(resp: string, run: () => void): void {
    const { core, core: { x } } = this.#server;
    this.load([resp]);
    const start = core.argPtr(0) >>> 0;
    for (let at = 0; at < resp.length;) {
      const count = x.parse(this.#parser, start + at, resp.length - at);
      if (count === NEXT_OUT_OF_MEMORY) throw new OutOfMemory();
      if (count <= 0) assert.fail("commands are not RESP");
      at += x.parseConsumed() >>> 0;
      run();
    }
    this.#writer.begin(x.frameRoom(0));
  }

  /**
   * The reply that `write` writes; undefined if it is longer than `bytesMax`.
   */
  capture(
    protocol: number,
    write: () => void,
    bytesMax: number,
  ): string | undefined {
    const { core, core: { x } } = this.#server;
    const output = this.#output;
    x.outputClear(output);
    x.outputSelect(output);
    x.replySetProtocol(protocol);
    x.outputSetLimit(output, bytesMax < 2 ** 32 ? bytesMax : 0);
    write();
    if (x.outputFlags(output) === OUTPUT_OVER_LIMIT) return undefined;
    if (x.outputFlags(output) !== 0) throw new OutOfMemory();
    const length = x.outputLength(output) >>> 0;
    return length > bytesMax
      ? undefined
      : core.text(x.outputStart(output), length);
  }

  /** Runs the command in the frame, which has been admitted; as `capture`. */
  run(
    client: Client,
    entry: CommandEntry,
    bytesMax: number,
    context: Context = client.context,
    handler?: Handler,
  ): string | undefined {
    const { executor } = this.#server;
    executor.accounting.begin();
    return this.capture(
      client.protocol,
      () => executor.execute(client, entry, context, handler),
      bytesMax,
    );
  }
}
