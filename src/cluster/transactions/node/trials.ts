/**
 * A participant's access to its data. A trial executes commands under the undo log, keeps
 * their effects and rolls them back; a commit replays those effects for good. Both happen
 * between turns, so nobody else sees a trial, even one that stays open (open_trial.ts).
 */

import { TRANSACTION_BYTES_MAX } from "../../../base/limits.ts";
import type { Call } from "../../../framework/call.ts";
import { Client } from "../../../framework/client.ts";
import {
  CHANGE_FLAGS,
  type CommandEntry,
  FLAG_BITS,
} from "../../../framework/entries.ts";
import { OUT_OF_MEMORY } from "../../../framework/errors.ts";
import { FrameArguments } from "../../../framework/frame_arguments.ts";
import { getKeys } from "../../../framework/key_positions.ts";
import type { BlockOptions } from "../../../framework/services.ts";
import { FOR_REPLICAS } from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { almighty } from "../../../persistence/node/apply.ts";
import type { DetachedExecutor } from "../../../scripting/node/detached_executor.ts";
import { ScriptUndo } from "../../../scripting/node/script_undo.ts";
import { isStream } from "../../../types/stream/tag.ts";
import { HAS_WAITER, Refusal, Retry, TOO_LARGE } from "../errors.ts";
import type { Author, Command, Result, RunRequest, Wait } from "../messages.ts";
import {
  ALLOWS_OOM,
  bytesOf,
  DISCARD,
  MAY_BLOCK,
  NO_TOUCH,
  QUIET,
  SCRIPTED,
  type Statement,
} from "../statement.ts";
import type { HeldMessage } from "../redo_log.ts";
import { isError, lineOf } from "../statements/resp.ts";
import { silentPort } from "../../../server/execution/silent_port.ts";
import { type Context, context } from "../../../framework/context.ts";
import type { Server } from "../../../server/server.ts";
import type { Branch } from "./branch.ts";
import { type Lanes, OpenTrial } from "./open_trial.ts";
import { Savepoint } from "../../../server/execution/savepoint.ts";

/** The contexts of a trial's commands, by the flags of their statements. */
const CONTEXTS: Readonly<Record<number, Context>> = {
  [0]: context("script"),
  [SCRIPTED]: context("script", { isScript: true }),
  [MAY_BLOCK]: context("script", { canBlock: true }),
  [SCRIPTED | MAY_BLOCK]: context("script", { isScript: true, canBlock: true }),
};

/** Effects are replayed with the headroom that a master's writes have. */
const REDO = context("log", { isReplay: true, isMaster: true });

/** Replaying less is cheaper than keeping a trial open. */
const OPEN_BYTES_MIN = 256;

/** The heap of a server that is not near its limit has room for many writes of this size. */
const UNTRIED_BYTES_MAX = 256 * 1024;

/** Tries the commands of transactions on this shard, and commits their effects. */
export class Trials {
  readonly open: OpenTrial;
  readonly #undo: ScriptUndo;
  readonly #savepoint: Savepoint;
  readonly #client: Client;
  readonly #replayer: Client;
  #messages: HeldMessage[] = [];
  /** As of the beginning of the trial. */
  #isOutOfMemory = false;
  #wait: Wait | undefined = undefined;
  /** The branch whose commands are being tried. */
  #branch: Branch | undefined = undefined;

  constructor(
    readonly server: Server,
    readonly detached: DetachedExecutor,
    lanes: Lanes,
  ) {
    this.#undo = new ScriptUndo(server);
    this.#savepoint = new Savepoint(server, server.outcomes);
    const rollBack = (): void => this.#undo.takeBack();
    this.open = new OpenTrial(server, lanes, rollBack);
    // The coordinator has checked the permissions.
    const user = almighty(server.table, server.config);
    const newClient = (): Client =>
      Object.assign(
        new Client(0, "transaction", "", false, 0, silentPort(server.core)),
        { user, isAuthenticated: true },
      );
    this.#client = newClient();
    this.#client.trial = {
      isInternal: false,
      block: (options) => this.#block(options),
    };
    this.#replayer = newClient();
    this.#replayer.context = REDO;
    this.#replayer.isNoTouch = true;
  }

  /**
   * Made once: V8 allocates a function literal that is assigned to a property in the old
   * generation, where it would keep each transaction alive until a full collection.
   */
  readonly #hold = (deliver: () => void): void => {
    const eventClass = this.server.keyspace.reportedClass;
    this.#messages.push({ eventClass, deliver });
  };

  /** Tries commands, and adds their effects to the branch. Throws `Refusal` and `Retry`. */
  run(branch: Branch, request: RunRequest, replyBytesMax: number): Result[] {
    const { commands } = request;
    const { keyspace, memoryCheck, pubsub, turns } = this.server;
    const { open } = this;
    const { redo } = branch;
    const earlier = open.redo === redo ? "" : redo.effects;
    const staysOpen = open.redo === redo || earlier.length >= OPEN_BYTES_MIN;
    if (open.redo !== redo) {
      open.close();
      this.#isOutOfMemory = !memoryCheck.isAmple && memoryCheck.isExceeded();
      this.#begin();
    }
    const slots = slotsOf(commands);
    this.#branch = branch;
    turns.freeze(branch.nowMs);
    // Keys expire in a trial, so that its effects say so.
    keyspace.slots!.suspendPins(slots);
    let isSound = false;
    try {
      return this.#inFrame((call) => {
        this.#replay(call, earlier, true);
        pubsub.hold = this.#hold;
        const discards = staysOpen && commands.some(isDiscarded);
        const [{ length }, dirty] = [redo.effects, call.x.dirtyCount()];
        if (discards) this.#savepoint.set();
        const results = this.#executeAll(request, staysOpen, replyBytesMax);
        if (discards) this.#savepoint.rollBack(dirty);
        // Otherwise the rollback has undone effects that the redo log has.
        isSound = !discards || redo.effects.length === length;
        return results;
      });
    } finally {
      pubsub.hold = this.#branch = undefined;
      if (staysOpen && isSound) open.keep(redo);
      else if (open.redo === redo) open.close();
      else this.#undo.takeBack();
      keyspace.slots!.resumePins(slots);
      turns.tick();
    }
  }

  #executeAll(
    { commands, round }: RunRequest,
    staysOpen: boolean,
    replyBytesMax: number,
  ): Result[] {
    const { x } = this.server.core;
    const branch = this.#branch!;
    let bytesLeft = replyBytesMax;
    return commands.map((command, at) => {
      const { statement } = command;
      const entry = this.#admit(statement);
      // Blocked clients would be served between the commands, if it were not for the batch.
      if (branch.header.isBatched && branch.mayHaveWritten) {
        this.#checkWaiters(entry, statement.db);
      }
      const first = x.effectsCount();
      const isUnseen = !staysOpen && at === commands.length - 1;
      const isBlind = isUnseen && this.#needsNoTrial(entry, statement);
      const reply = this.#execute(entry, statement, bytesLeft, isBlind);
      bytesLeft -= reply.length;
      const hasEffects = x.effectsCount() > first;
      const isKept = !isDiscarded(command);
      const effects = isKept ? this.#effectsFrom(first) : "";
      const messages = this.#messages.filter(({ eventClass }) =>
        isKept || eventClass !== "expired"
      );
      if (effects !== "" || messages.length > 0) {
        branch.mayHaveWritten ||= (entry.flagBits & CHANGE_FLAGS) !== 0;
        branch.redo.add({ round, effects, messages });
      }
      return { reply, hasEffects, wait: this.#wait };
    });
  }

  /**
   * Replays a redo log as one batch of effects. `record` adds to the batch if that has
   * worked. Throws `Refusal`, and then nothing has changed.
   * @param isQuiet the transaction has its own notifications
   */
  commit(effects: string, isQuiet: boolean, record: () => void): void {
    const server = this.server;
    server.turns.tick();
    this.#begin();
    try {
      this.#inFrame((call) => this.#replay(call, effects, isQuiet));
    } catch (error) {
      this.#undo.takeBack();
      throw error;
    }
    this.#undo.end(true);
    record();
    server.effects.close(true);
  }

  /** Reports the keys that the last commit changed as the writes of another node's client. */
  reportChangesAs(author: Author): void {
    const { changeLog, tracking } = this.server;
    const client = tracking.current = this.#replayer;
    client.context = { ...REDO, origin: { author, refuse: () => {} } };
    changeLog.drain();
    client.context = REDO;
    tracking.current = undefined;
  }

  /** Opens the undo log. */
  #begin(): void {
    const { core: { x }, effects } = this.server;
    effects.close();
    x.scriptMark(this.#undo.begin(true));
  }

  #inFrame<Value>(work: (call: Call) => Value): Value {
    try {
      return this.detached.inFrame(work);
    } catch (error) {
      throw error instanceof OutOfMemory ? new Refusal(OUT_OF_MEMORY) : error;
    } finally {
      this.server.keyspace.isQuiet = false;
    }
  }

  /** Loads a statement into the frame, unless the server's state refuses it. */
  #admit(statement: Statement): CommandEntry {
    const { config, memoryCheck, admission } = this.server;
    const { name, db, protocol, flags } = statement;
    const entry = this.detached.entryOf(name);
    if (entry === undefined) throw new Refusal(`ERR unknown command '${name}'`);
    if (db >= config.values.databases) {
      throw new Refusal("ERR DB index is out of range");
    }
    if (memoryCheck.isStalled && (entry.flagBits & FLAG_BITS.denyoom) !== 0) {
      throw new Retry("TRYAGAIN Writes are waiting for the storage engine");
    }
    const client = this.#client;
    client.db = db;
    client.protocol = protocol;
    client.context = CONTEXTS[flags & (SCRIPTED | MAY_BLOCK)];
    client.isNoTouch = (flags & NO_TOUCH) !== 0;
    client.trial!.isInternal = (flags & QUIET) !== 0;
    this.detached.load(statement.args);
    const refusal = admission.forScript(client, entry, {
      isReplay: false,
      isReadOnly: false,
      // Copies of other shards' keys do not stay.
      allowsOom: (flags & (ALLOWS_OOM | DISCARD)) !== 0,
      isOutOfMemory: this.#isOutOfMemory,
      hasWritten: false,
      db,
      crossesSlots: true,
      slot: -1,
      mayEscape: false,
    });
    if (refusal !== undefined) throw new Refusal(refusal);
    return entry;
  }

  /** Throws `Refusal` if the command in the frame would meet what its batch has added for a blocked client. */
  #checkWaiters({ flagBits, spec }: CommandEntry, db: number): void {
    const { blocking, core } = this.server;
    if (!blocking.isAny) return;
    const args = new FrameArguments(core, 0);
    for (const { index, flags } of getKeys(spec, args)) {
      const key = args.text(index);
      const entry = blocking.isWaitedFor(db, key) && core.tryFind(db, key);
      if (!entry) continue;
      const reads = flags.includes("access") || flags.includes("RO");
      // Woken clients leave a stream's entries where they are.
      const meets = isStream(core.x, entry)
        ? reads && (flagBits & FLAG_BITS.write) !== 0
        : reads || flags.includes("delete");
      if (meets || flags.includes("RM") || flags.includes("OW")) {
        throw new Refusal(HAS_WAITER);
      }
    }
  }

  /** Whether the command in the frame cannot fail, and has no outcome but itself as its effect. */
  #needsNoTrial({ traits }: CommandEntry, statement: Statement): boolean {
    const { core: { x }, engine, keyspace, memoryCheck } = this.server;
    return traits.isBlindWrite &&
      (x.frameCount() - 1) % traits.argumentsPerKey === 0 &&
      bytesOf(statement) <= UNTRIED_BYTES_MAX && !keyspace.hasListeners &&
      !engine.readsDisk && memoryCheck.isAmple && !x.memoryNearLimit();
  }

  #execute(
    entry: CommandEntry,
    { flags }: Statement,
    bytesMax: number,
    isBlind: boolean,
  ): string {
    const { executor: { invoker }, heapRoom, keyspace } = this.server;
    const { resourceFailures } = invoker;
    this.#wait = undefined;
    this.#messages = [];
    keyspace.isQuiet = (flags & QUIET) !== 0;
    const handler = isBlind ? recordOnly : undefined;
    const reply = this.detached
      .run(this.#client, entry, bytesMax, undefined, handler);
    if (reply === undefined) throw new Refusal(TOO_LARGE);
    if (!heapRoom.take(reply.length)) throw new OutOfMemory();
    if (invoker.resourceFailures === resourceFailures) return reply;
    throw new Refusal(isError(reply) ? lineOf(reply) : OUT_OF_MEMORY);
  }

  /** The command in the frame would wait for keys. */
  #block(options: BlockOptions): void {
    const { call } = this.server.executor;
    const { header, session } = this.#branch!;
    const { timeoutMs, againMs } = options;
    const consumes = (call.entry.flagBits & FLAG_BITS.write) !== 0;
    this.#wait = {
      timeoutMs: Math.min(timeoutMs, Number.MAX_SAFE_INTEGER),
      againMs: againMs && Math.min(Math.ceil(againMs), Number.MAX_SAFE_INTEGER),
      lastArgument: call.argText(call.argc - 1),
    };
    for (const index of options.keys) {
      const key = call.argText(index);
      session!.register(header.waiter, call.db, key, options, consumes);
    }
    options.onTimeout(call.reply);
  }

  /** The effects of the last command, which begin at number `first`. */
  #effectsFrom(first: number): string {
    const bytesMax = TRANSACTION_BYTES_MAX - this.#branch!.redo.effects.length;
    const { core, core: { x }, heapRoom } = this.server;
    if (x.effectsFailed() !== 0) throw new OutOfMemory();
    let effects = "";
    let selected = -1;
    for (let at = first; at < x.effectsCount(); at++) {
      // A translation for Redis replicas is made again when the effect is replayed.
      if (x.effectAudience(at) >>> 0 === FOR_REPLICAS >>> 0) continue;
      const db = x.effectDb(at);
      if (db !== selected) effects += selectOf(selected = db);
      const start = x.effectStart(at) >>> 0;
      const length = (x.effectStart(at + 1) >>> 0) - start;
      if (effects.length + length > bytesMax) throw new Refusal(TOO_LARGE);
      if (!heapRoom.take(2 * length)) throw new OutOfMemory();
      effects += core.text(x.effectsData() + start, length);
    }
    return effects;
  }

  /** As a replica applies them: nothing refuses a command, and nothing expires. */
  #replay(call: Call, effects: string, isQuiet: boolean): void {
    if (effects === "") return;
    const { core, executor, keyspace, renamed, table } = this.server;
    const { x } = call;
    const client = this.#replayer;
    const { resourceFailures } = executor.invoker;
    keyspace.isQuiet = isQuiet;
    x.holdExpiry(1);
    x.outputSelect(0);
    try {
      this.detached.forEachCommand(effects, () => {
        if (core.argLength(0) === 6 && call.argText(0) === "SELECT") {
          client.db = Number(call.argText(1));
          return;
        }
        const entry = table.entries[x.nameFind()] ??
          table.entries[renamed.forStream()];
        if (entry === undefined) {
          throw new Refusal(`ERR unknown command '${call.argText(0)}'`);
        }
        executor.replay(client, entry);
        if (executor.invoker.resourceFailures !== resourceFailures) {
          throw new OutOfMemory();
        }
      });
    } finally {
      x.holdExpiry(0);
    }
  }
}

/** Takes the place of a blind write's handler. */
function recordOnly({ reply, x }: Call): void {
  x.dirtyAdd(1);
  reply.ok();
}

function isDiscarded({ statement }: Command): boolean {
  return (statement.flags & DISCARD) !== 0;
}

/** The slots of commands, possibly repeated. */
export function slotsOf(commands: readonly Command[]): number[] | "all" {
  const all: number[] = [];
  for (const { slots } of commands) {
    if (slots.length === 0) return "all";
    for (const slot of slots) all.push(slot);
  }
  return all;
}

/** `SELECT` as RESP. */
export function selectOf(db: number): string {
  return `*2\r\n$6\r\nSELECT\r\n$${String(db).length}\r\n${db}\r\n`;
}
