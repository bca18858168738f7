/** Notes commands that are large, or have large replies, for COMMANDLOG. */

import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import type { CommandLog } from "../../monitoring/stats/command_log.ts";
import { requestBytes } from "./request_bytes.ts";
import type { ShownArguments } from "./shown_arguments.ts";
import type { Services } from "../../framework/services.ts";

const SKIP_SLOWLOG = FLAG_BITS.skip_slowlog;

/** Adds commands to the logs of large requests and large replies. */
export class CommandSizes {
  /** Bytes from which a request or a reply is noted; infinite: none is. */
  requestMin = Infinity;
  replyMin = Infinity;
  readonly #services: Services;
  readonly #shownArguments: ShownArguments;

  constructor(services: Services, shownArguments: ShownArguments) {
    this.#services = services;
    this.#shownArguments = shownArguments;
  }

  /** To be called when an option has changed. */
  update(): void {
    const { config: { values }, core } = this.#services;
    const least = (bytes: number) => bytes < 0 ? Infinity : bytes;
    this.requestMin = least(values.commandlogRequestLargerThan);
    this.replyMin = least(values.commandlogReplyLargerThan);
    // The fast lane stops after such a reply.
    core.x.laneReplyMax(Math.min(Math.max(1, this.replyMin), 2 ** 32 - 1));
  }

  /** Notes the command in the current frame, if it is large. */
  noteRequest(client: Client, entry: CommandEntry): void {
    const bytes = requestBytes(this.#services.core);
    if (bytes < this.requestMin) return;
    this.#add(this.#services.commandLogs.largeRequests, client, entry, bytes);
  }

  /** Notes the same, if its reply is large. */
  noteReply(client: Client, entry: CommandEntry, bytes: number): void {
    if (bytes < this.replyMin || bytes === 0) return;
    this.#add(this.#services.commandLogs.largeReplies, client, entry, bytes);
  }

  #add(
    log: CommandLog,
    client: Client,
    entry: CommandEntry,
    amount: number,
  ): void {
    if ((entry.flagBits & SKIP_SLOWLOG) !== 0) return;
    log.add({
      time: Math.floor(this.#services.clock.nowMs() / 1000),
      amount,
      args: this.#shownArguments.of(entry),
      clientAddress: client.address,
      clientName: client.name,
      cpuMicroseconds: 0,
    });
  }
}
