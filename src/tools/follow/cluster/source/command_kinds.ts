/**
 * Effects of the commands in a master's stream: which keys they read and write, and
 * when these expire. AiKv's own command table knows; of commands that are newer
 * than it, the master tells where their keys are.
 */

import { lowerCase } from "../../../../base/byte_string.ts";
import { keySlot } from "../../../../base/key_slot.ts";
import { getKeys } from "../../../../framework/key_positions.ts";
import type { CommandSpec } from "../../../../framework/spec.ts";
import { COMMAND_TABLE } from "../../../../composition/mod.ts";
import {
  DEFAULT_TRAITS,
  type StreamRole,
  type Traits,
} from "../../../../framework/traits.ts";
import { type KeyId, keyIdOf } from "../shard/key_id.ts";
import type { StreamCommand } from "./stream_command.ts";

/** Part that a command plays in the stream. */
export type Role =
  | StreamRole
  /** Changes keys. */
  | "write"
  /** Changes keys, and no server but the source is known to have it. */
  | "foreign"
  /** Changes search indexes, aliases, synonyms or dictionaries. */
  | "definitions";

/** Places of the keys of a command that AiKv does not have, as `COMMAND` tells them. */
export interface KeyRange {
  readonly firstKey: number;
  /** Negative: counted from the last argument (-1). */
  readonly lastKey: number;
  readonly keyStep: number;
}

/** The facts about all commands of one name. */
export interface CommandKind {
  readonly role: Role;
  /** The argument that is its only key, which it writes; 0: it may have others, or none. */
  readonly onlyKey: number;
  /** Whether an expiry may be among the arguments. */
  readonly mayExpire: boolean;
  readonly traits: Traits;
  readonly spec: CommandSpec | undefined;
  readonly range: KeyRange | undefined;
}

/** A key that a command uses. */
export interface KeyUse {
  readonly id: KeyId;
  readonly slot: number;
  readonly isWritten: boolean;
}

/** The role that a command's traits give it. */
function roleOf(traits: Traits): Role {
  if (traits.inStream.role !== undefined) return traits.inStream.role;
  if (traits.selectsDatabase) return "select";
  if (traits.runsQueue) return "exec";
  if (traits.removes === "all keys") return "everything";
  if (traits.removes === "foreign keys") return "slots";
  return traits.mayFailInStream ? "nothing" : "write";
}

/** Words behind which there are no options any more. */
const DATA_WORDS = ["fields", "members"];

/** Kinds of commands by their names. */
export class CommandKinds {
  readonly #newer: ReadonlyMap<string, KeyRange>;
  readonly #kinds = new Map<string, CommandKind>();

  /** @param newer commands of the source's that AiKv may not have, by their names */
  constructor(newer: ReadonlyMap<string, KeyRange>) {
    this.#newer = newer;
  }

  of(command: StreamCommand): CommandKind {
    const name = command.text(0);
    const known = this.#kinds.get(name);
    if (known !== undefined) return known;
    const full = lowerCase(name);
    const entry = COMMAND_TABLE.find(full);
    // Each subcommand has keys of its own.
    if (
      entry !== undefined && entry.subcommands.length > 0 && command.length > 1
    ) {
      const sub = COMMAND_TABLE.find(`${full}|${lowerCase(command.text(1))}`);
      return this.#kindOf(full, sub?.spec);
    }
    const kind = this.#kindOf(full, entry?.spec);
    this.#kinds.set(name, kind);
    return kind;
  }

  #kindOf(name: string, spec: CommandSpec | undefined): CommandKind {
    const entry = COMMAND_TABLE.find(name);
    const traits = entry?.traits ?? DEFAULT_TRAITS;
    // RediSearch also replicates commands that AiKv does not have.
    const role = /^_?ft\.(?!sug)/.test(name) ? "definitions" : roleOf(traits);
    const { expiryAt, pxatFrom } = traits.inStream;
    const isSingle = spec !== undefined && entry !== undefined &&
      entry.firstKey > 0 &&
      entry.firstKey === entry.lastKey && spec.keys!.length === 1 &&
      spec.getKeys === undefined && spec.parseKeys === undefined;
    return {
      role: role === "write" && spec === undefined ? "foreign" : role,
      onlyKey: isSingle ? entry.firstKey : 0,
      mayExpire: (expiryAt ?? pxatFrom) !== undefined,
      traits,
      spec,
      range: this.#newer.get(name),
    };
  }
}

/** The keys that a command uses, which is run in a database; undefined if nobody knows them. */
export function keyUses(
  command: StreamCommand,
  { onlyKey, traits, spec, range }: CommandKind,
  db: number,
): readonly KeyUse[] | undefined {
  const use = (index: number, isWritten: boolean, database = db): KeyUse => {
    const key = command.argument(index);
    return { id: keyIdOf(database, key), slot: keySlot(key), isWritten };
  };
  if (spec === undefined) {
    return range === undefined || range.firstKey === 0
      ? undefined
      : rangePlaces(range, command.length).map((index) => use(index, true));
  }
  // MOVE has one key and a database, and COPY has two keys and an option.
  if (traits.leavesDatabase && onlyKey !== 0) {
    return [use(1, true), use(1, true, command.integer(2) ?? db)];
  }
  const named = traits.leavesDatabase
    ? valueIndex(command, "db", 3)
    : undefined;
  const to = named === undefined ? db : command.integer(named) ?? db;
  return getKeys(spec, command).map(({ index, flags }) => {
    const isWritten = !flags.includes("RO");
    return use(index, isWritten, isWritten ? to : db);
  });
}

function rangePlaces(
  { firstKey, lastKey, keyStep }: KeyRange,
  length: number,
): number[] {
  const last = lastKey < 0 ? length + lastKey : lastKey;
  const places: number[] = [];
  for (let index = firstKey; index <= last; index += keyStep) {
    places.push(index);
  }
  return places;
}

/** The index of an option's value, if the option is among those from `first` up to one of `ends`. */
function valueIndex(
  command: StreamCommand,
  option: string,
  first: number,
  ends: readonly string[] = [],
): number | undefined {
  for (let index = first; index + 1 < command.length; index++) {
    if (ends.some((word) => command.equals(index, word))) break;
    if (command.equals(index, option)) return index + 1;
  }
  return undefined;
}

/** Whether a command takes its timestamp from the clock of the server that runs it. */
export function readsClock(
  command: StreamCommand,
  { traits }: CommandKind,
): boolean {
  if (!traits.inStream.hasTimestamp) return false;
  const index = valueIndex(command, "timestamp", 3, ["labels"]);
  return index === undefined || command.equals(index, "*");
}

/** Whether a command leaves its keys the same whatever they were before. */
export function isAbsolute(
  command: StreamCommand,
  { traits }: CommandKind,
): boolean {
  return traits.inStream.isAbsolute?.(command) ?? false;
}

/** Unix time in milliseconds at which a command has its key, or fields of it, expire. */
export function expiryMsOf(
  command: StreamCommand,
  { traits }: CommandKind,
): number | undefined {
  const { expiryAt, pxatFrom } = traits.inStream;
  const place = pxatFrom
    ? valueIndex(command, "pxat", pxatFrom(command), DATA_WORDS)
    : expiryAt;
  const expiryMs = place === undefined ? undefined : command.integer(place);
  // RESTORE has 0 for a key that does not expire.
  return expiryMs === 0 ? undefined : expiryMs;
}
