/** Notes commands that are large, or have large replies, for COMMANDLOG. */

import type { Clock } from "../../base/interfaces.ts";
import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import type { Config } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type {
  CommandLog,
  CommandLogs,
} from "../../monitoring/stats/command_log.ts";
import { requestBytes } from "./request_bytes.ts";
import type { ShownArguments } from "./shown_arguments.ts";

const SKIP_SLOWLOG = FLAG_BITS.skip_slowlog;

/** Parts of the server that notes of commands need. */
export interface CommandSizesParts {
  readonly core: Core;
  readonly clock: Clock;
  readonly config: Config;
  readonly commandLogs: CommandLogs;
  readonly shownArguments: ShownArguments;
}

/** See the top of the file. */
export class CommandSizes {
  /** Bytes from which a request or a reply is noted; infinite: none is. */
  requestMin = Infinity;
  replyMin = Infinity;
  readonly #parts: CommandSizesParts;

  constructor(parts: CommandSizesParts) {
    this.#parts = parts;
  }

  /** To be called when an option has changed. */
  update(): void {
    const { config: { values }, core } = this.#parts;
    const least = (bytes: number) => bytes < 0 ? Infinity : bytes;
    this.requestMin = least(values.commandlogRequestLargerThan);
    this.replyMin = least(values.commandlogReplyLargerThan);
    // The fast lane stops after such a reply.
    core.x.laneReplyMax(Math.min(Math.max(1, this.replyMin), 2 ** 32 - 1));
  }

  /** Notes the command in the current frame, if it is large. */
  noteRequest(client: Client, entry: CommandEntry): void {
    const bytes = requestBytes(this.#parts.core);
    if (bytes < this.requestMin) return;
    this.#add(this.#parts.commandLogs.largeRequests, client, entry, bytes);
  }

  /** Notes the same, if its reply is large. */
  noteReply(client: Client, entry: CommandEntry, bytes: number): void {
    if (bytes < this.replyMin || bytes === 0) return;
    this.#add(this.#parts.commandLogs.largeReplies, client, entry, bytes);
  }

  #add(
    log: CommandLog,
    client: Client,
    entry: CommandEntry,
    amount: number,
  ): void {
    if ((entry.flagBits & SKIP_SLOWLOG) !== 0) return;
    log.add({
      time: Math.floor(this.#parts.clock.nowMs() / 1000),
      amount,
      args: this.#parts.shownArguments.of(entry),
      clientAddress: client.address,
      clientName: client.name,
      cpuMicroseconds: 0,
    });
  }
}
