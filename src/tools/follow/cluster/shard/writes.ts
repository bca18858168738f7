/**
 * Commands of a master's stream and copies of keys on their way to the target, until
 * they are answered. Whatever may have gone wrong leaves keys in doubt.
 */

import { toText } from "../../../../base/byte_string.ts";
import type { Clock } from "../../../../base/interfaces.ts";
import { strict as assert } from "node:assert";
import { frameOf, type Part } from "../../../../base/resp/encoder.ts";
import { isError, lineOf } from "../../../../base/resp/replies.ts";
import {
  errorWithin,
  type Pipeline,
  type Request,
} from "../../../common/pipeline.ts";
import { quoted } from "../../../common/words.ts";
import {
  type CommandKinds,
  isAbsolute,
  type KeyUse,
  keyUses,
} from "../source/command_kinds.ts";
import {
  type StreamCommand,
  streamCommandsOf,
} from "../source/stream_command.ts";
import type { Routes } from "../target/target.ts";
import type { TargetNode } from "../target/target_node.ts";
import type { DoubtfulKey, Doubts } from "./doubts.ts";
import { databaseOf, nameOf } from "./key_id.ts";

const MULTI = frameOf(["MULTI"]);
const EXEC = frameOf(["EXEC"]);
/** Errors that pass by themselves, or when the slot's new node is known. */
const PASSING =
  /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN|LOADING|READONLY|MASTERDOWN|BUSY|NOREPLICAS|MISCONF) /;
/** Bytes on their way to a node, beyond which nothing is added. */
const PENDING_BYTES_MAX = 8 * 1024 * 1024;
/** Keys that could not be copied are tried again after this time. */
const PAUSE_MS = 100;

/** A command that the target has run, as far as keys in doubt are concerned. */
interface RunCommand {
  readonly uses: readonly KeyUse[];
  readonly isAbsolute: boolean;
}

/** Part of the stream whose commands were sent together. */
interface Section {
  /** Where it ends; undefined as long as it has not. */
  end: number | undefined;
  /** Commands without an answer. */
  open: number;
}

/** Takes a node's refusal, because slots have moved or for a reason of its own. */
type OnRefusal = (problem: string, isPassing: boolean) => void;

/** The unanswered writes of one shard, and the offset up to which all are answered. */
export class Writes {
  #routes: Routes = [];
  /** Nodes that have slots, with the connections to them that may be used. */
  #pipelines = new Map<TargetNode, Pipeline | undefined>();
  readonly #doubts: Doubts;
  readonly #kinds: CommandKinds;
  readonly #clock: Clock;
  readonly #onRefusal: OnRefusal;
  #sections: Section[] = [{ end: undefined, open: 0 }];
  #confirmedOffset = 0;
  /** Commands without an answer; copies are not among them. */
  #open = 0;
  #onAnswered: () => void = () => {};

  constructor(
    doubts: Doubts,
    kinds: CommandKinds,
    clock: Clock,
    onRefusal: OnRefusal,
  ) {
    this.#doubts = doubts;
    this.#kinds = kinds;
    this.#clock = clock;
    this.#onRefusal = onRefusal;
  }

  get routes(): Routes {
    return this.#routes;
  }

  /** To be changed when `settle` has resolved, lest commands for a key overtake each other. */
  set routes(routes: Routes) {
    this.#routes = routes;
    this.#pipelines = new Map(
      routes.filter((node) => node !== undefined)
        .map((node) => [node, this.#pipelines.get(node)]),
    );
  }

  /** Nodes with a connection that is not used yet. */
  get newNodes(): readonly TargetNode[] {
    return [...this.#pipelines].filter(([{ pipeline }, used]) =>
      pipeline !== undefined && pipeline !== used
    ).map(([node]) => node);
  }

  /** Uses the present connection of a node from now on. */
  use(node: TargetNode, pipeline: Pipeline): void {
    this.#pipelines.set(node, pipeline);
  }

  /** The node that has a slot, if it can be reached. */
  nodeOf(slot: number): TargetNode | undefined {
    const node = this.#routes[slot];
    if (node?.pipeline === undefined) return undefined;
    return this.#pipelines.get(node) === node.pipeline ? node : undefined;
  }

  /** Another stream begins at an offset. */
  restart(offset: number): void {
    this.#confirmedOffset = offset;
    this.#sections = [{ end: undefined, open: 0 }];
  }

  /** The target has answered everything of the stream up to here. */
  get confirmedOffset(): number {
    return this.#confirmedOffset;
  }

  /** Nothing is on its way. */
  get isIdle(): boolean {
    return this.#sections.every(({ open }) => open === 0);
  }

  /** Everything of the stream up to an offset has been sent, or left out. */
  endSection(offset: number): void {
    this.#sections.at(-1)!.end = offset;
    this.#sections.push({ end: undefined, open: 0 });
    this.#confirm();
  }

  #confirm(): void {
    const sections = this.#sections;
    while (sections[0].open === 0 && sections[0].end !== undefined) {
      this.#confirmedOffset = sections.shift()!.end!;
    }
  }

  /** Sends commands for keys of a slot together; false if its node cannot be reached. */
  send(slot: number, db: number, commands: readonly StreamCommand[]): boolean {
    const node = this.nodeOf(slot);
    if (node === undefined) return false;
    const pipeline = node.pipeline!;
    node.select(db);
    const texts = commands.map(({ bytes }) => bytes);
    const isTransaction = texts.length > 1;
    const bytes = isTransaction
      ? pipeline.copy(MULTI, ...texts, EXEC)
      : pipeline.copy(texts[0]);
    const replies = isTransaction ? texts.length + 2 : 1;
    pipeline.send(this.#begin(new Write(this, slot, db, bytes, replies)));
    return true;
  }

  /** Sends the commands for a copy of a key that contains the stream up to an offset. */
  copy(
    key: DoubtfulKey,
    offset: number,
    commands: readonly (readonly Part[])[],
  ): void {
    this.#doubts.settle(key, offset);
    if (!this.load(key, commands)) this.postpone(key);
  }

  /**
   * Sends commands that make a key, or a part of it, as it was in a snapshot; false if
   * its node cannot be reached.
   */
  load(
    key: DoubtfulKey,
    commands: readonly (readonly Part[])[],
  ): boolean {
    const node = this.nodeOf(key.slot);
    if (node === undefined) return false;
    const pipeline = node.pipeline!;
    const db = databaseOf(key.id);
    node.select(db);
    for (const command of commands) {
      node.allow(command);
      const bytes = pipeline.write(command);
      pipeline.send(this.#begin(new Write(this, key.slot, db, bytes, 1, key)));
    }
    return true;
  }

  /** A key cannot be copied now. */
  postpone({ slot, id }: DoubtfulKey): void {
    this.#doubts.addKey(slot, id, this.#clock.monotonicMs() + PAUSE_MS);
  }

  #begin(write: Write): Write {
    const section = this.#sections.at(-1)!;
    section.open++;
    if (write.key === undefined) this.#open++;
    write.section = section;
    return write;
  }

  /**
   * Resolves when all commands of the stream that were sent are answered, or lost: it
   * is known then which keys are in doubt because of them.
   */
  async settle(): Promise<void> {
    while (this.#open > 0) {
      await new Promise<void>((resolve) => this.#onAnswered = resolve);
    }
  }

  /** Resolves when there is room for more on the way to each node. */
  async makeRoom(): Promise<void> {
    for (const pipeline of this.#pipelines.values()) {
      await pipeline?.drain(PENDING_BYTES_MAX);
    }
  }

  /** A write is answered; undefined: without an error. */
  end(write: Write, problem: string | undefined): void {
    const doubts = this.#doubts;
    const section = write.section!;
    assert(section.open > 0);
    section.open--;
    if (write.key === undefined) this.#open--;
    if (problem !== undefined) this.#fail(write, problem);
    // Commands that were sent behind one that failed have found something else.
    else if (write.key === undefined && doubts.concerns(write.slot)) {
      for (const { uses, isAbsolute } of this.#commandsOf(write)) {
        doubts.confirm(uses, isAbsolute);
      }
    }
    this.#confirm();
    if (this.#open === 0) this.#onAnswered();
  }

  /**
   * A key of a slot was found expired at the target. News of that come behind the reply
   * to the command that found it, since Redis 7.2, and before those to later ones.
   */
  review(slot: number): void {
    const latest = this.nodeOf(slot)?.pipeline?.latest;
    if (!(latest instanceof Write) || latest.writes !== this) return;
    if (latest.key !== undefined || latest.slot !== slot) return;
    for (const { uses, isAbsolute } of this.#commandsOf(latest)) {
      if (!isAbsolute) this.#doubts.confirm(uses, false);
    }
  }

  #fail(write: Write, problem: string): void {
    const doubts = this.#doubts;
    const isPassing = problem === LOST || PASSING.test(problem);
    if (write.key !== undefined) {
      // The later commands for a large value fail because an earlier one has, or it has expired.
      const isSecondary = doubts.isCopied(write.key, Infinity) ||
        problem.endsWith("no such key");
      this.postpone(write.key);
      const name = quoted(nameOf(write.key.id));
      const text =
        `The key ${name} in database ${write.db} cannot be copied: ${problem}`;
      this.#onRefusal(text, isPassing || isSecondary);
    } else {
      for (const { uses } of this.#commandsOf(write)) {
        for (const { slot, id, isWritten } of uses) {
          if (isWritten) doubts.addKey(slot, id);
        }
      }
      // A copy may help, whatever it was.
      this.#onRefusal(problem, true);
    }
  }

  *#commandsOf({ bytes, db }: Write): Generator<RunCommand> {
    for (const command of streamCommandsOf(bytes)) {
      const kind = this.#kinds.of(command);
      // MULTI and EXEC are there, too.
      if (kind.role !== "write") continue;
      yield {
        uses: keyUses(command, kind, db)!,
        isAbsolute: isAbsolute(command, kind),
      };
    }
  }
}

/** The problem of a write whose connection is gone. */
const LOST = "lost";

/** Commands or a copy on their way. */
class Write implements Request {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly slot: number;
  readonly db: number;
  /** The key that this is a copy of. */
  readonly key: DoubtfulKey | undefined;
  repliesLeft: number;
  section: Section | undefined = undefined;
  readonly writes: Writes;
  #problem: string | undefined = undefined;
  readonly #isTransaction: boolean;

  constructor(
    writes: Writes,
    slot: number,
    db: number,
    bytes: Uint8Array<ArrayBuffer>,
    replies: number,
    key?: DoubtfulKey,
  ) {
    this.writes = writes;
    this.slot = slot;
    this.db = db;
    this.bytes = bytes;
    this.repliesLeft = replies;
    this.#isTransaction = replies > 1;
    this.key = key;
  }

  onReply(reply: Uint8Array): void {
    if (isError(reply)) this.#problem ??= toText(lineOf(reply));
    else if (this.repliesLeft === 0 && this.#isTransaction) {
      this.#problem ??= errorWithin(reply);
    }
    if (this.repliesLeft === 0) this.writes.end(this, this.#problem);
  }

  onLost(): void {
    this.writes.end(this, LOST);
  }
}
