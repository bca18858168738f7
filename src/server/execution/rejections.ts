/** Error replies for requests that are not run: refused, unknown or malformed. */

import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { execAbort } from "../../framework/errors.ts";
import type { Services } from "../../framework/services.ts";
import type { Tracking } from "../changes/tracking.ts";
import type { Monitors } from "./monitor.ts";
import { advanceReplyMode, applyReplyMode } from "./reply_mode.ts";
import { discardTransaction, flagTransaction } from "./transaction_queue.ts";
import { isHttp, unknownCommand } from "./unknown_command.ts";

/** Errors of a cluster's node, which clients act upon: EXEC replies them as they are. */
const REDIRECTION = /^(?:MOVED|ASK|CROSSSLOT|TRYAGAIN|CLUSTERDOWN|REDIRECT) /;
/**
 * Reasons for which another node may run a command that has come from one. The
 * command is not run here, and none behind it.
 */
const MAY_RUN_ELSEWHERE =
  /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN|READONLY|MASTERDOWN|LOADING) /;

/** At most one line of the log so often about clients that speak HTTP. */
const HTTP_LOG_INTERVAL_MS = 60_000;

/** Replies to a rejected request, counts it, and fails its transaction. */
export class Rejections {
  readonly #monitors: Monitors;
  readonly #tracking: Tracking;
  readonly #services: Services;
  #lastHttpMs = 0;

  constructor(services: Services, monitors: Monitors, tracking: Tracking) {
    this.#monitors = monitors;
    this.#tracking = tracking;
    this.#services = services;
  }

  /** A command that is not run: its error makes a transaction fail, too. */
  reject(client: Client, entry: CommandEntry, text: string): void {
    const { core: { x }, commandStats } = this.#services;
    if (client.origin !== undefined && MAY_RUN_ELSEWHERE.test(text)) {
      client.origin.refuse(text);
      return;
    }
    flagTransaction(client);
    if (client.origin !== undefined && client.inMulti) {
      client.unseenRefusal ??= text;
    }
    if (entry.subcommands.length > 0 && x.frameCount() > 1) {
      // No command at all, so none to count it for.
      client.lastCommand = undefined;
    } else {
      commandStats.figures[entry.id].rejectedCalls++;
      client.lastCommand = entry;
    }
    if (entry.traits.runsQueue) {
      if (!REDIRECTION.test(text)) {
        this.#abortExec(client, text);
        return;
      }
      discardTransaction(this.#services, client);
    }
    this.#errorReply(client, text);
  }

  /** EXEC that is itself refused ends the transaction, with the reason. */
  #abortExec(client: Client, text: string): void {
    discardTransaction(this.#services, client);
    this.#errorReply(client, execAbort(text));
    // Monitors have been told of MULTI, so they are told of its end.
    if (this.#monitors.isActive) this.#monitors.feed(client);
  }

  #errorReply(client: Client, text: string): void {
    if (client.forwarded?.isBusy) {
      const write = () => this.#errorReply(client, text);
      client.forwarded.replyBehind(write);
      return;
    }
    applyReplyMode(this.#services.core, client);
    this.#services.executor.call.reply.error(text);
    advanceReplyMode(client);
  }

  /** The command in the frame has no name we know. */
  rejectUnknown(client: Client): void {
    if (isHttp(this.#services.core)) {
      this.#abortHttp(client);
      return;
    }
    flagTransaction(client);
    client.lastCommand = undefined;
    if (client.tracking !== undefined) {
      this.#tracking.endCaching(client, undefined);
    }
    this.#errorReply(client, unknownCommand(this.#services.core));
  }

  /** A browser was led to speak to us in HTTP: what follows is not to be run. */
  #abortHttp(client: Client): void {
    const nowMs = this.#services.clock.nowMs();
    if (Math.abs(nowMs - this.#lastHttpMs) > HTTP_LOG_INTERVAL_MS) {
      this.#lastHttpMs = nowMs;
      this.#services.log.commands.warning(
        "Possible SECURITY ATTACK: closed a connection that sent an HTTP request (POST or Host:). A web page or a proxy may be trying to run commands on this server.",
      );
    }
    client.port.close();
  }

  /** The client broke the protocol: says so and closes. */
  rejectMalformed(client: Client): void {
    const x = this.#services.core.x;
    this.#services.stats.countError("ERR");
    const error = x.parseError();
    const write = () => {
      x.replyProtocolError(error);
      client.isClosing = true;
    };
    if (!client.forwarded?.isBusy) write();
    else client.forwarded.replyBehind(write);
  }
}
