/**
 * Runs commands that are given as byte strings, outside any client's turn, and returns
 * their replies instead of sending them. Cross-shard transactions use it.
 */

import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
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

  constructor(server: Server) {
    this.#server = server;
    this.#writer = new ArgumentWriter(server.core);
    this.#entries = new Map(
      server.table.entries.map((entry) => [entry.fullName, entry]),
    );
    this.#output = server.core.x.outputNew();
    if (this.#output === 0) throw new OutOfMemory();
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
    write();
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
  ): string | undefined {
    const { executor } = this.#server;
    executor.accounting.begin();
    return this.capture(
      client.protocol,
      () => executor.execute(client, entry, context),
      bytesMax,
    );
  }
}
