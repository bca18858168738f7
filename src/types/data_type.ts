/**
 * The description of a data type: everything that code outside the type's folder knows
 * about it. Each type has one in its mod.ts, and registry.ts lists them. A type leaves out
 * the optional members for features that it lacks.
 *
 * The identity of a type and its support by other servers are in `TypeTraits`
 * (src/keyspace/type_traits.ts); its commands, groups and ACL categories are in
 * `CommandOwner` (src/framework/entries.ts).
 */

import type { Call } from "../framework/call.ts";
import type { CommandOwner } from "../framework/entries.ts";
import type { CommandSpec } from "../framework/spec.ts";
import type { Config, Option } from "../config/mod.ts";
import type { Exports } from "../core/mod.ts";
import type { EffectArgument } from "../effects/mod.ts";
import type { TypeTraits } from "../keyspace/mod.ts";

/** A data type, as the TypeScript half of the server sees it. */
export interface DataType
  extends
    TypeTraits,
    Required<Omit<CommandOwner<CommandSpec>, keyof TypeTraits>> {
  /** The reply of `OBJECT ENCODING`: one name, or a name for each `ENCODING_*` of the type. */
  readonly encodings: string | Readonly<Record<number, string>>;

  /** The type's options. Its handlers read them with `config.valuesOf`. */
  readonly options: readonly Option[];
  /** Runs once at startup, to pass the options to the core with `config.follow`. */
  readonly followOptions?: (config: Config, x: Exports) => void;

  /** Whether `SORT` finds the elements in a meaningful order; absent if it refuses the type. */
  readonly sortSource?: "ordered" | "unordered";
  /** Wraps the core's part of `COPY`, which returns the new entry or 0 when out of memory. */
  readonly copy?: (
    call: Call,
    source: number,
    copyInCore: () => number,
  ) => number;
  /**
   * Wraps the core's part of `RENAME`, which returns 0 when out of memory. Only a type whose
   * values name other keys has it.
   */
  readonly rename?: (
    call: Call,
    source: number,
    moveInCore: () => number,
  ) => number;
  /** The other keys that work with this one only while they share its server, database and slot. */
  readonly linkedKeys?: (call: Call, entry: number) => readonly string[];
  /** The other keys whose names a value's payload has, whether they exist or not. */
  readonly namedKeys?: (call: Call, entry: number) => readonly string[];
  /**
   * Emits commands for the state that a `RESTORE` in the form of Redis 7.0 has just left
   * out. Absent if that form loses nothing.
   */
  readonly emitNewerState?: (
    call: Call,
    db: number,
    key: EffectArgument,
    entry: number,
  ) => void;

  /** The `serializedlength` of `DEBUG OBJECT`; absent for the length in a `DUMP` payload. */
  readonly savedBytes?: EntryReader<number>;
  /** Further fields of `DEBUG OBJECT`, each after a space. */
  readonly debugFields?: EntryReader<string>;
  /** The bytes that `DEBUG DIGEST` hashes; absent if the core holds and hashes the value. */
  readonly digestBytes?: EntryReader<Uint8Array>;
}

/** Computes something from the value of an entry. */
type EntryReader<Result> = (call: Call, entry: number) => Result;
