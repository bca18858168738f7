/**
 * Applies a stream of effects, for a client that is none, in one of these contexts:
 *
 * - `LOG`: a log, from its beginning to its end. Nobody is told of anything, and
 *   nothing of it is recorded again.
 * - `MASTER`: what a master sends, a piece at a time, between the turns of clients.
 *   Whoever waits for a key, watches or caches it hears of each change at once,
 *   and the effects go on to this server's own log and replicas.
 * - `IMPORT`: the same of keys that another node of the cluster gives away. If a command
 *   fails, that is the sender's business only.
 *
 * In all of them no check refuses a command, and nothing is past its time: the
 * stream itself removes what has expired, and what came before must find it.
 * A command that fails all the same stops the stream: skipping it would lose a write.
 */

import { User } from "../../acl/mod.ts";
import { untilNul } from "../../base/byte_string.ts";
import type { Config } from "../../config/mod.ts";
import {
  LANE_LOG as LOG,
  LANE_READS as READS,
  LANE_WRITES as WRITES,
  NEXT_ANNOTATION as ANNOTATION,
  NEXT_NEED_MORE as NEED_MORE,
  NEXT_OUT_OF_MEMORY as OUT_OF_MEMORY,
  NEXT_UNKNOWN as UNKNOWN_COMMAND,
  PARSER_STATE_BYTES,
  PARSER_TRUSTED as TRUSTED,
} from "../../core/mod.ts";
import { Client } from "../../framework/client.ts";
import { type Context, IMPORT, MASTER } from "../../framework/context.ts";
import type { CommandEntry, CommandTable } from "../../framework/entries.ts";
import { OUT_OF_MEMORY as NO_MEMORY } from "../../framework/errors.ts";
import { unwrap } from "../../framework/translation.ts";
import { userContext } from "../../server/execution/access.ts";
import { malformed } from "../../server/execution/malformed.ts";
import { silentPort } from "../../server/execution/silent_port.ts";
import { flagTransaction } from "../../server/execution/transaction_queue.ts";
import { noteUnexpectedError } from "../../server/execution/unexpected_error.ts";
import { unknownCommand } from "../../server/execution/unknown_command.ts";
import type { Server } from "../../server/server.ts";
import {
  entryInFrame,
  isEntryInFrame,
  LedgerCorruption,
  type LogRunner,
  type RunFailure,
  type RunStop,
} from "../mod.ts";

/** Somebody who may do everything, under the name that CLIENT LIST has for no user. */
export function almighty(table: CommandTable, config: Config): User {
  const user = new User("(superuser)", userContext(table, config));
  for (const rule of ["on", "nopass", "+@all", "~*", "&*"]) user.apply(rule);
  return user;
}

/** Parses a stream of effects and executes its commands. */
export class Apply implements LogRunner {
  taken = 0;
  unknownName = "";
  failure: RunFailure | undefined = undefined;
  /** Told when a command of the stream has failed, whether that stops it or not. */
  onProblem: () => void = () => {};
  /** Told when a write is lost to `propagation-error-behavior ignore`. */
  onIgnored: () => void = () => {};
  readonly #server: Server;
  readonly #context: Context;
  /** The stream comes from another server, not from a log. */
  readonly #isLive: boolean;
  readonly #user: User;
  #client!: Client;
  #parser = 0;
  /** Bytes taken since the MULTI that is open. */
  #openBytes = 0;
  /** The lane as it was: a command may have asked for this. */
  #lane = { state: 0, position: 0, left: 0 };
  #hasFrame = false;
  /** Commands are for Redis only, up to the next one that is for AiKv. */
  #isForRedis = false;
  readonly #replconf: number;

  constructor(server: Server, context: Context) {
    this.#server = server;
    this.#isLive = context.kind === "stream";
    this.#context = context;
    this.#user = almighty(server.table, server.config);
    this.#replconf = server.table.byAnyName("replconf")?.id ?? -1;
  }

  /** `client` is who seems to send the stream; nobody if it is absent. */
  begin(client?: Client): void {
    const { core, turns: { nowMs } } = this.#server;
    const { x } = core;
    this.#client = client ??
      new Client(0, "", "", false, nowMs, silentPort(core));
    this.#client.context = this.#context;
    this.#client.user = this.#user;
    this.#client.isAuthenticated = true;
    this.#openBytes = 0;
    this.#isForRedis = false;
    this.failure = undefined;
    this.#parser = x.alloc(PARSER_STATE_BYTES);
    if (this.#parser !== 0) {
      core.view(this.#parser, PARSER_STATE_BYTES).fill(0);
      x.parserSetFlags(this.#parser, TRUSTED);
    }
    if (!this.#isLive) this.#enter();
  }

  end(): void {
    const { core: { x }, executor } = this.#server;
    executor.discardTransaction(this.#client);
    if (this.#parser !== 0) {
      x.parserReset(this.#parser);
      x.free(this.#parser);
      this.#parser = 0;
    }
    if (!this.#isLive) this.#leave();
  }

  /** The core is the stream's until `leave`. */
  #enter(): void {
    const { core: { x }, lane } = this.#server;
    this.#lane = {
      state: x.laneState(),
      position: lane.position,
      left: lane.left,
    };
    this.#hasFrame = x.framePush() !== 0;
    x.holdExpiry(1);
  }

  #leave(): void {
    const { x } = this.#server.core;
    x.holdExpiry(0);
    x.laneReset();
    if (this.#hasFrame) x.framePop();
    const { state, position, left } = this.#lane;
    x.laneInput(state, position, left);
  }

  get needed(): number {
    if (this.#parser === 0) return 0;
    return this.#server.core.x.parseNeeded(this.#parser) >>> 0;
  }

  get openBytes(): number {
    return this.#openBytes;
  }

  /** A script that takes long has been suspended. */
  get isWaiting(): boolean {
    return this.#client.isBlocked;
  }

  run(ptr: number, length: number): RunStop {
    this.#server.core.x.tierYieldReserve();
    if (!this.#isLive) return this.#run(ptr, length);
    const { turns } = this.#server;
    turns.begin(this.#client, length);
    this.#enter();
    const stop = this.#run(ptr, length);
    this.#tell();
    turns.end(this.#client);
    this.#leave();
    return stop;
  }

  /** Those who want to know hear of what has changed, in a time that goes on. */
  #tell(): void {
    const { core: { x }, effects, tracking } = this.#server;
    if (this.#client.inMulti) return;
    effects.close(true);
    x.holdExpiry(0);
    this.#server.settleChanges(undefined);
    tracking.broadcast();
    x.holdExpiry(1);
    x.outputSelect(0);
  }

  #run(ptr: number, length: number): RunStop {
    this.taken = 0;
    // An EXEC that had to wait has ended meanwhile.
    if (!this.#client.inMulti) this.#openBytes = 0;
    if (this.#parser === 0 || !this.#hasFrame) return "outOfMemory";
    const { core: { x }, engine, lane } = this.#server;
    x.outputSelect(0);
    x.laneInput(this.#parser, ptr, length);
    // The cron, which frees deleted values otherwise, waits for the end of loading.
    if (!this.#isLive) this.#server.heapPressure.freeRetired();
    const usedBytesMax = x.memoryUsed() + x.memoryBufferMax();
    for (;;) {
      const { client } = this;
      const mode = this.#isLive ? lane.modeForMaster : READS | WRITES;
      const isHeld = client.inMulti || this.#isForRedis;
      const mayWait = this.#context === MASTER && !isHeld;
      const next = this.#resolve(
        this.#server.core.laneResume(
          client.db,
          isHeld ? LOG : LOG | mode,
          mayWait,
        ),
      );
      if (mayWait && next >= 0 && engine.parksForKernel(client, next)) {
        this.#count(length - lane.left);
        return "waiting";
      }
      const taken = length - lane.left;
      const isCommand = next >= 0 || next === UNKNOWN_COMMAND && this.#isLive;
      if (next >= 0) this.#take(next, taken);
      else if (isCommand) this.#reportUnknown();
      if (this.failure !== undefined) {
        this.taken = Math.max(0, taken - x.laneCommandLength());
        return "failed";
      }
      this.#count(taken);
      if (isCommand) {
        if (this.isWaiting) return "waiting";
        if (x.memoryUsed() > usedBytesMax) return "grown";
        continue;
      }
      if (next === UNKNOWN_COMMAND) return this.#unknown();
      if (next === NEED_MORE) return "more";
      if (next === ANNOTATION) return "annotation";
      return next === OUT_OF_MEMORY ? "outOfMemory" : "badFormat";
    }
  }

  /** The lane's next step, with the ID of a renamed command in place of `UNKNOWN_COMMAND`. */
  #resolve(next: number): number {
    if (next !== UNKNOWN_COMMAND) return next;
    const id = this.#server.renamed.forStream();
    return id < 0 ? next : id;
  }

  get client(): Client {
    return this.#client;
  }

  /** Runs a command of the stream, unless it is for Redis only; it may be wrapped. */
  #take(id: number, taken: number): void {
    if (id === this.#replconf && isEntryInFrame(this.#server.core)) {
      return this.#takeRecord(taken);
    }
    const kind = id === this.#replconf
      ? unwrap(this.#server.executor.call)
      : undefined;
    if (kind === "pass") this.#isForRedis = true;
    if (kind === "run") this.#isForRedis = false;
    if (this.#isForRedis) return;
    let own = kind === "run" ? this.#server.core.x.nameFind() : id;
    if (own < 0) own = this.#server.renamed.forStream();
    if (own >= 0) this.#process(own, taken);
    else this.#reportUnknown();
  }

  /**
   * Runs a record of the ledger. It is validated before it is queued, so that a corrupt
   * one stops the stream before its transaction is applied, whatever the configuration.
   */
  #takeRecord(taken: number): void {
    // The ledger belongs to a shard, and does not migrate with slots.
    if (this.#context === IMPORT) return;
    try {
      entryInFrame(this.#server.core);
    } catch (error) {
      if (!(error instanceof LedgerCorruption)) throw error;
      const problem = error.message;
      this.failure = { command: "replconf", problem, isResource: false };
      return;
    }
    this.#process(this.#replconf, taken);
  }

  #count(taken: number): void {
    if (this.#client.inMulti) this.#openBytes += taken - this.taken;
    this.taken = taken;
  }

  #process(id: number, taken: number): void {
    const { executor, stats, table, core } = this.#server;
    const { x } = core;
    const { client } = this;
    const entry = table.entries[id];
    const mistake = malformed(core, entry);
    if (mistake !== undefined) {
      flagTransaction(client);
      return this.#report(mistake, entry, false);
    }
    const wasOpen = client.inMulti;
    const errors = stats.errorReplies;
    const { call, invoker } = executor;
    const { resourceFailures } = invoker;
    const { onError } = call.reply;
    let problem = "";
    let failed = entry;
    call.reply.onError = (text) => {
      // A script may expect the errors of its commands, and catch them.
      if (call.client !== client || problem !== "") return;
      problem = text;
      failed = call.entry;
    };
    // Effects of the fast lane before belong to no transaction of this command.
    if (this.#isLive && !wasOpen) this.#server.effects.close();
    executor.replay(client, entry);
    call.reply.onError = onError;
    stats.errorReplies = errors;
    const isResource = invoker.resourceFailures !== resourceFailures ||
      problem === NO_MEMORY;
    if (isResource || problem !== "") {
      this.#report(problem || NO_MEMORY, failed, isResource);
    }
    if (this.#isLive) this.#tell();
    x.outputSelect(0);
    if (client.inMulti === wasOpen) return;
    // The bytes that a transaction holds back begin with its MULTI.
    this.#openBytes = client.inMulti ? x.laneCommandLength() : 0;
    this.taken = taken;
  }

  /**
   * Nobody but the log is told of an error: the stream expects no replies.
   *
   * @param isResource the command is valid, but this server lacks memory or a readable store
   */
  #report(
    problem: string,
    entry: CommandEntry | undefined,
    isResource: boolean,
  ): void {
    const command = entry?.fullName ?? "<unknown>";
    const { config: { values }, lifecycle, log } = this.#server;
    if (this.#context === IMPORT) {
      log.commands.warning(
        `A command failed during slot import: ${problem}`,
      );
      this.failure = { command, problem, isResource };
      return;
    }
    const [self, sender] = this.#isLive
      ? ["replica", "master"] as const
      : ["server", "AOF-loading-client"] as const;
    const shown = noteUnexpectedError(
      this.#server,
      self,
      sender,
      problem,
      command,
    );
    this.onProblem();
    const behavior = values.propagationErrorBehavior;
    // A writable replica may differ from its master by its own clients' writes.
    const mayDiffer = this.#isLive && !values.replicaReadOnly;
    const isPanic = behavior === "panic" ||
      behavior === "panic-on-replicas" && this.#isLive;
    if (isPanic && !mayDiffer) {
      lifecycle.fatal(
        `This ${self} panicked, as propagation-error-behavior demands: '${command}' from its ${sender} failed`,
      );
    }
    if (!isResource) {
      if (mayDiffer || entry?.traits.mayFailInStream) return;
      if (behavior === "ignore") return this.onIgnored();
    }
    this.failure = { command, problem: shown, isResource };
  }

  /** The sender knows a command that this server does not. */
  #reportUnknown(): void {
    flagTransaction(this.#client);
    this.#report(unknownCommand(this.#server.core), undefined, false);
  }

  #unknown(): RunStop {
    const { core } = this.#server;
    this.unknownName = untilNul(
      core.text(core.x.argPtr(0), core.x.argLength(0)),
    );
    return "unknownCommand";
  }
}
