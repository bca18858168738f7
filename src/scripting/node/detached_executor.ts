/**
 * Runs commands that are given as byte strings, outside any client's turn, and returns
 * their replies instead of sending them. Cross-shard transactions use it.
 */

import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry, CommandTable } from "../../framework/entries.ts";
import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { ArgumentWriter, HeapFull } from "../mod.ts";
import type { CommandExecutor } from "../../server/execution/executor.ts";

/** Parts of the server that detached commands use. */
export interface DetachedParts {
  readonly core: Core;
  readonly table: CommandTable;
  readonly executor: CommandExecutor;
}

/** See the top of the file. Its methods throw `OutOfMemory`. */
export class DetachedExecutor {
  readonly #parts: DetachedParts;
  readonly #writer: ArgumentWriter;
  /** By full name, whatever `rename-command` says. */
  readonly #entries: ReadonlyMap<string, CommandEntry>;
  readonly #output: number;

  constructor(parts: DetachedParts) {
    this.#parts = parts;
    this.#writer = new ArgumentWriter(parts.core);
    this.#entries = new Map(
      parts.table.entries.map((entry) => [entry.fullName, entry]),
    );
    this.#output = parts.core.x.outputNew();
    if (this.#output === 0) throw new OutOfMemory();
  }

  entryOf(fullName: string): CommandEntry | undefined {
    return this.#entries.get(fullName);
  }

  /** Calls `work` in an argument frame of its own. The other methods need one. */
  inFrame<Value>(work: (call: Call) => Value): Value {
    const { core: { x }, executor: { call } } = this.#parts;
    if (x.framePush() === 0) throw new OutOfMemory();
    const { client, entry } = call;
    const canBlock = call.beginNested();
    try {
      this.#writer.begin(x.frameRoom(0));
      return work(call);
    } finally {
      call.endNested(canBlock);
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
    this.#parts.core.x.frameSetCount(args.length);
  }

  /**
   * The reply that `write` writes; undefined if it is longer than `bytesMax`.
   */
  capture(
    protocol: number,
    write: () => void,
    bytesMax: number,
  ): string | undefined {
    const { core, core: { x } } = this.#parts;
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
  ): string | undefined {
    const { executor } = this.#parts;
    executor.noteErrorsTakenBack();
    return this.capture(
      client.protocol,
      () => executor.executeScripted(client, entry),
      bytesMax,
    );
  }
}
