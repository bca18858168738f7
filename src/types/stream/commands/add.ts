/** Adding and trimming entries of a stream. */

import {
  ID_AUTOMATIC,
  ID_GIVEN,
  ID_OPEN_SEQUENCE,
  REFERENCES_KEEP,
  STREAM_ADD_EXHAUSTED,
  STREAM_ADD_NOT_ABOVE,
  STREAM_ADD_TOO_LARGE,
  TYPE_STREAM,
} from "../../../core/mod.ts";
import type { EffectArgument } from "../../../effects/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { NOTHING, tellNewerRedis } from "../../../framework/translation.ts";
import {
  addOnce,
  checkProduction,
  findRepeated,
  limitsCommand,
  type Production,
  PRODUCTION_ARGUMENT,
  readProduction,
  recordCommand,
} from "./_production.ts";
import { idText, INVALID_ID, readId, START } from "./_ids.ts";
import {
  noteDeleted,
  readReferences,
  REFERENCES_ARGUMENT,
  tellDeleted,
} from "./_references.ts";

/** The arguments by which both commands trim. */
const TRIMMING = [
  oneOf("strategy", [
    token("maxlen", "MAXLEN"),
    token("minid", "MINID", { since: "6.2.0" }),
  ]),
  oneOf(
    "operator",
    [token("equal", "="), token("approximately", "~")],
    OPTIONAL,
  ),
  string("threshold"),
  integer("count", { token: "LIMIT", since: "6.2.0", optional: true }),
];

/** `XADD` */
export const xadd: CommandSpec = {
  name: "xadd",
  summary: "Writes an entry at the end of a stream, and can trim its start.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(log N + M) for N entries, M of them trimmed",
  arity: -5,
  flags: ["write", "denyoom", "fast"],
  tips: ["nondeterministic_output"],
  history: [
    ["6.2.0", "Accepts `NOMKSTREAM`, `MINID` and `LIMIT`."],
    ["7.0.0", "An ID can have `*` as its sequence number."],
    ["8.2.0", "Accepts `KEEPREF`, `DELREF` and `ACKED`."],
  ],
  keys: [{
    ...keyAt(1, "RW", "update"),
    notes: "Trimming changes existing data.",
  }],
  arguments: [
    key("key"),
    token("nomkstream", "NOMKSTREAM", { since: "6.2.0", optional: true }),
    REFERENCES_ARGUMENT,
    PRODUCTION_ARGUMENT,
    block("trim", TRIMMING, OPTIONAL),
    oneOf("id-selector", [token("auto-id", "*"), string("id")]),
    block("data", [string("field"), string("value")], MULTIPLE),
  ],
  traits: { duration: "unbounded" },
  handler: xaddHandler,
};

/** `XTRIM` */
export const xtrim: CommandSpec = {
  name: "xtrim",
  summary: "Drops a stream's oldest entries, by length or by ID.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(N) for N entries examined",
  arity: -4,
  flags: ["write"],
  tips: ["nondeterministic_output"],
  history: [
    ["6.2.0", "Accepts `MINID` and `LIMIT`."],
    ["8.2.0", "Accepts `KEEPREF`, `DELREF` and `ACKED`."],
  ],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [
    key("key"),
    block("trim", [...TRIMMING, REFERENCES_ARGUMENT]),
  ],
  handler: xtrimHandler,
};

/** Trimming that is asked for. */
interface Trimming {
  readonly strategy: "maxlen" | "minid";
  /** The argument that holds the length or the ID. */
  readonly valueIndex: number;
  /** -1 for MINID. */
  readonly lengthMax: number;
  readonly isApproximate: boolean;
  /** Entries to be removed at most; 0: any number. */
  readonly limit: number;
  /** REFERENCES_*: what becomes of groups' references to them. */
  readonly references: number;
}

interface Options {
  readonly trimming: Trimming | undefined;
  /** XADD: the argument that holds the ID. */
  readonly idIndex: number;
  readonly idHow: number;
  readonly noMakeStream: boolean;
  /** XADD that may be repeated. */
  readonly production: Production | undefined;
  /** Redis 7.0 does not have some of the words. */
  readonly isNew: boolean;
}

/** Options as they are found, to be checked together. */
class OptionReader {
  strategy: "maxlen" | "minid" | undefined;
  valueIndex = 0;
  lengthMax = -1;
  isApproximate = false;
  limit: number | undefined;
  references: number | undefined;

  constructor(readonly call: Call) {}

  /** MAXLEN or MINID at this argument; where it ends, or undefined after an error. */
  readStrategy(
    index: number,
    strategy: "maxlen" | "minid",
  ): number | undefined {
    const { call } = this;
    if (this.strategy !== undefined) {
      return call.refuse(
        "ERR syntax error, MAXLEN and MINID options at the same time are not compatible",
      );
    }
    this.isApproximate = false;
    if (index + 2 < call.argc) {
      this.isApproximate = call.argIs(index + 1, "~");
      if (this.isApproximate || call.argIs(index + 1, "=")) index++;
    }
    index++;
    if (strategy === "maxlen") {
      const lengthMax = call.needInteger(index);
      if (lengthMax === undefined) return undefined;
      if (lengthMax < 0) {
        return call.refuse("ERR The MAXLEN argument must be >= 0.");
      }
      this.lengthMax = Number(lengthMax);
    } else if (!readId(call, index, START)) return undefined;
    this.strategy = strategy;
    this.valueIndex = index;
    return index;
  }

  readLimit(index: number): number | undefined {
    const limit = this.call.needInteger(index + 1);
    if (limit === undefined) return undefined;
    if (limit < 0) {
      this.call.reply.error("ERR The LIMIT argument must be >= 0.");
      return undefined;
    }
    this.limit = Number(limit);
    return index + 1;
  }

  /** Whether this argument says, for the first time, what becomes of references. */
  takeReferences(index: number): boolean {
    if (this.references !== undefined) return false;
    this.references = readReferences(this.call, index);
    return this.references !== undefined;
  }

  /** The error if the options do not go together. */
  conflict(isAdding: boolean): string | undefined {
    if (this.strategy === undefined && this.limit) {
      return "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy";
    }
    if (this.strategy === undefined && !isAdding) {
      return "ERR syntax error, XTRIM must be called with a trimming strategy";
    }
    // Redis writes exact trimming into its logs and leaves LIMIT there.
    if (
      this.limit !== undefined && !this.isApproximate && !this.call.isReplay
    ) {
      return "ERR syntax error, LIMIT cannot be used without the special ~ option";
    }
  }

  /** Trimming to be done, once everything has been checked. */
  get trimming(): Trimming | undefined {
    const { strategy, valueIndex, lengthMax, isApproximate } = this;

    if (strategy === undefined) return undefined;
    return {
      strategy,
      valueIndex,
      lengthMax,
      isApproximate,
      limit: isApproximate ? this.limit ?? this.call.x.streamTrimLimit() : 0,
      references: this.references ?? REFERENCES_KEEP,
    };
  }
}

/** The options of XADD or XTRIM, or undefined after an error. */
function readOptions(call: Call, isAdding: boolean): Options | undefined {
  const reader = new OptionReader(call);
  let index = 2;
  let idHow = ID_AUTOMATIC;
  let noMakeStream = false;
  let production: Production | undefined;
  for (; index < call.argc; index++) {
    if (isAdding && call.argIs(index, "*")) break;
    const hasMore = index + 1 < call.argc;
    let end: number | undefined;
    if (hasMore && call.argIs(index, "maxlen")) {
      end = reader.readStrategy(index, "maxlen");
    } else if (hasMore && call.argIs(index, "minid")) {
      end = reader.readStrategy(index, "minid");
    } else if (hasMore && call.argIs(index, "limit")) {
      end = reader.readLimit(index);
    } else if (isAdding && call.argIs(index, "nomkstream")) {
      noMakeStream = true;
      end = index;
    } else if (reader.takeReferences(index)) {
      end = index;
    } else if (isAdding && hasMore && call.argIs(index, "idmpauto")) {
      production = readProduction(call, index, true, production);
      end = production && index + 1;
    } else if (
      isAdding && index + 2 < call.argc && call.argIs(index, "idmp")
    ) {
      production = readProduction(call, index, false, production);
      end = production && index + 2;
    } else if (isAdding) {
      idHow = readNewId(call, index);
      if (idHow < 0) return undefined;
      break;
    } else call.reply.error(errors.SYNTAX);
    if (end === undefined) return undefined;
    index = end;
  }
  const conflict = reader.conflict(isAdding);
  if (conflict !== undefined) return call.refuse(conflict);
  const { trimming } = reader;
  const isNew = reader.references !== undefined || production !== undefined;
  return { trimming, idIndex: index, idHow, noMakeStream, production, isNew };
}

/** How XADD's ID is given; -1 after an error. */
function readNewId(call: Call, index: number): number {
  const { x } = call;
  const result = x.streamIdParseNew(x.argPtr(index), x.argLength(index));
  if (result === 1) return ID_GIVEN;
  if (result === 2) return ID_OPEN_SEQUENCE;
  call.reply.error(INVALID_ID);
  return -1;
}

/** XADD of an ID, a field and a value: no options. */
const PLAIN: Options = {
  trimming: undefined,
  idIndex: 2,
  idHow: ID_AUTOMATIC,
  noMakeStream: false,
  production: undefined,
  isNew: false,
};

function xaddHandler(call: Call): void {
  const { x, keyspace } = call;
  const options = call.argIs(2, "*") ? PLAIN : readOptions(call, true);
  if (options === undefined) return;
  const first = options.idIndex + 1;
  const pairs = call.argc - first;
  if (pairs < 2 || pairs % 2 === 1) {
    call.reply.error(errors.wrongArity(call.entry.fullName));
    return;
  }
  const { production } = options;
  if (production !== undefined && !checkProduction(call, options.idHow)) return;
  if (options.idHow === ID_GIVEN && x.streamIdIsZero() !== 0) {
    call.reply.error("ERR The ID specified in XADD must be greater than 0-0");
    return;
  }
  const entry = call.lookupWriteOf(1, TYPE_STREAM);
  if (entry === WRONG) return;
  if (entry === 0 && options.noMakeStream) {
    call.reply.null();
    return;
  }
  if (
    production !== undefined &&
    findRepeated(call, entry, production, first, options.idHow)
  ) {
    call.translate(NOTHING);
    return;
  }
  const add = () =>
    x.streamAdd(
      call.db,
      x.argPtr(1),
      x.argLength(1),
      entry,
      first,
      pairs / 2,
      options.idHow,
    );
  const isFirstProducer = production !== undefined &&
    (entry === 0 || x.streamHasProducerLimits(x.streamOf(entry)) === 0);
  const result = production === undefined
    ? add()
    : addOnce(call, production, add);
  if (result < 0) return call.reply.error(REFUSALS[result]);
  keyspace.need(result);
  x.streamIdReply();
  if (entry === 0) call.notify("new", "new", 1);
  call.notify("stream", "xadd", 1);
  finishAdding(call, options, isFirstProducer);
}

/** The errors for the negative results of `streamAdd`. */
const REFUSALS: Readonly<Record<number, string>> = {
  [STREAM_ADD_NOT_ABOVE]:
    "ERR The ID specified in XADD is equal or smaller than the target stream top item",
  [STREAM_ADD_TOO_LARGE]: "ERR Elements are too large to be stored",
  [STREAM_ADD_EXHAUSTED]:
    "ERR The stream has exhausted the last possible ID, unable to add more items",
};

/** The stream that XADD or XTRIM has changed. */
function changedStream({ db, x }: Call): number {
  return x.streamOf(x.find(db, x.argPtr(1), x.argLength(1)));
}

/** Trims what XADD is to trim, and propagates the ID that was chosen. */
function finishAdding(
  call: Call,
  options: Options,
  isFirstProducer: boolean,
): void {
  const { trimming, idIndex, idHow, production } = options;
  const isRecording = call.services.effects.isRecording;
  const id = isRecording && idHow !== ID_GIVEN ? idText(call) : undefined;
  if (options.isNew) {
    call.translate(() => tellAdded(call, options, id, isFirstProducer));
  }
  if (
    trimming !== undefined && trim(call, changedStream(call), trimming) !== 0
  ) call.notify("stream", "xtrim", 1);
  const isApproximate = trimming?.isApproximate === true;
  if (!isRecording || id === undefined && !isApproximate && !isFirstProducer) {
    return;
  }
  const args = call.effectArgs();
  if (id !== undefined) args[idIndex] = id;
  const dropped = isApproximate
    ? makeExact(call, args, changedStream(call), trimming, idIndex, production)
    : [];
  if (production === undefined || !isFirstProducer) {
    return rewriteWithout(call, args, dropped);
  }
  // The limits must follow the stream's creation, and precede the IID, which they would erase.
  const { producer, iid = producer } = production;
  rewriteWithout(call, args, [...dropped, producer - 1, producer, iid]);
  call.rewrite(limitsCommand(call, changedStream(call)));
  call.rewrite(recordCommand(call, production, args[idIndex]));
}

function rewriteWithout(
  call: Call,
  args: readonly EffectArgument[],
  dropped: readonly number[],
): void {
  call.rewrite(
    dropped.length === 0
      ? args
      : args.filter((_, index) => !dropped.includes(index)),
  );
}

/** Emits in older words what XADD has done. */
function tellAdded(
  call: Call,
  { idIndex, trimming, production }: Options,
  id: string | undefined,
  isFirstProducer: boolean,
): void {
  const [given, ...pairs] = call.effectArgs(idIndex);
  const key = call.effectArg(1);
  call.emit(["XADD", key, id ?? given, ...pairs]);
  if (isFirstProducer) {
    tellNewerRedis(call, key, limitsCommand(call, changedStream(call)));
  }
  if (production !== undefined) {
    tellNewerRedis(call, key, recordCommand(call, production, id ?? given));
  }
  if (trimming !== undefined) tellTrimmed(call, trimming);
}

/**
 * Emits in older words which entries trimming has removed: first those between others,
 * then the oldest.
 */
function tellTrimmed(call: Call, { references }: Trimming): void {
  const { x } = call;
  if (references !== REFERENCES_KEEP) tellDeleted(call);
  const left = x.streamCount(changedStream(call));
  call.emit(["XTRIM", call.effectArg(1), "MAXLEN", "=", left]);
}

/** Removes entries; how many. */
function trim(call: Call, stream: number, trimming: Trimming): number {
  if (trimming.references !== REFERENCES_KEEP) noteDeleted(call);
  const trimmed = call.x.streamTrimTo(
    stream,
    trimming.lengthMax,
    trimming.isApproximate ? 1 : 0,
    trimming.limit,
    trimming.references,
  );
  if (trimmed < 0) call.keyspace.need(0);
  return trimmed;
}

/**
 * How much approximate trimming removes depends on the nodes, so it goes out as
 * exact trimming to what is left. (LIMIT is for approximate trimming only, and
 * is left out.) With ACKED, what is left need not be the newest entries: only
 * their number tells. With DELREF, the first node may begin with trimmed entries.
 *
 * Changes `args`, and returns the indexes of those to leave out.
 */
function makeExact(
  call: Call,
  args: EffectArgument[],
  stream: number,
  { strategy, valueIndex, references }: Trimming,
  optionsEnd: number,
  production?: Production,
): number[] {
  const { x } = call;
  args[valueIndex - 1] = "=";
  if (strategy === "maxlen" || references !== REFERENCES_KEEP) {
    if (strategy === "minid") args[valueIndex - 2] = "MAXLEN";
    args[valueIndex] = x.streamCount(stream);
  } else {
    x.streamIdFirst(stream);
    args[valueIndex] = idText(call);
  }
  const dropped: number[] = [];
  for (let index = 2; index < optionsEnd; index++) {
    const isName = index === production?.producer || index === production?.iid;
    if (!isName && call.argIs(index, "limit")) dropped.push(index, ++index);
  }
  return dropped;
}

function xtrimHandler(call: Call): void {
  const { x } = call;
  const options = readOptions(call, false);
  const trimming = options?.trimming;
  if (options === undefined || trimming === undefined) return;
  const entry = call.lookupWriteOf(1, TYPE_STREAM);
  if (entry === WRONG) return;
  if (entry === 0) {
    call.reply.integer(0);
    return;
  }
  const stream = x.streamOf(entry);
  const trimmed = trim(call, stream, trimming);
  if (trimmed !== 0) {
    x.streamTouched(call.db, entry, trimmed);
    call.notify("stream", "xtrim", 1);
    if (trimming.isApproximate && call.services.effects.isRecording) {
      const args = call.effectArgs();
      const dropped = makeExact(call, args, stream, trimming, call.argc);
      rewriteWithout(call, args, dropped);
    }
    if (options.isNew) call.translate(() => tellTrimmed(call, trimming));
  }
  call.reply.integer(trimmed);
}
