/**
 * The part of a data type's description that the layers below the commands need. They
 * are handed a list of these; `DataType` (src/types/data_type.ts) adds the rest.
 */

import { assert } from "../base/assert.ts";
import type { RdbForm } from "../base/rdb_form.ts";
import type { Exports } from "../core/mod.ts";

/** Classes of keyspace events, as `notify-keyspace-events` names them. The change log has their indexes. */
export const EVENT_CLASSES = [
  "string",
  "list",
  "set",
  "hash",
  "zset",
  "stream",
  "module",
  "array",
  "generic",
  "expired",
  "evicted",
  "new",
  "overwritten",
  "type_changed",
  "keymiss",
] as const;

/** A class of keyspace events. */
export type EventClass = typeof EVENT_CLASSES[number];

/** A module of Redis whose data types, or some of them, AiKv has built in. */
export interface RedisModule {
  /** The name in `MODULE LIST`. */
  readonly name: string;
  /** The version as Redis numbers it: 20609 is 2.6.9. */
  readonly version: number;
  /** Whether a Redis may run without the module. */
  readonly isOptional: boolean;
  /** The name of Valkey's module, if it has one that saves values in the same format. */
  readonly valkeyName: string | undefined;
  /** The names of all data types that the module has in Redis, built in or not. */
  readonly typeNames: readonly string[];
}

/** The oldest Redis that can hold a type which Redis 7.0 cannot. */
export interface OldestServer {
  /** The oldest form of RDB in which the type is written. */
  readonly form: RdbForm;
  /** The first release with the type, for messages: `Redis 8.0`. */
  readonly release: string;
  /** The field of `INFO datatypes` that shows `count`. */
  readonly infoField: string;
  /** The number of values in memory. While it is not 0, older replicas are refused. */
  count(x: Exports): number;
}

/** Elements with TTLs of their own, which the core keeps in its index of expiring fields. */
export interface ExpiringElements {
  /** The plural, for messages: `fields`. */
  readonly noun: string;
  /** The command that is propagated for an expired element. */
  readonly removeCommand: string;
  /** The command that removes an element's TTL. */
  readonly persistCommand: string;
  /** The keyspace event for expired elements. */
  readonly event: string;
  /** The oldest form of RDB that has the TTLs. */
  readonly form: RdbForm;
  /** The servers that read that form, for messages. */
  readonly servers: string;
  /** The end of the sentence "… has fields that expire, which …". */
  readonly limitation: string;
  /** Expired elements are removed before a write reads them, because replicas would count them. */
  readonly areRemovedBeforeWrites?: boolean;
}

/** The identity of a data type, and its support by other servers. */
export interface TypeTraits {
  /** The number that `entryType` returns. */
  readonly tag: number;
  /** The reply of `TYPE`. For a module's type, it is also the type's name in RDB. */
  readonly name: string;
  /** The name in messages. */
  readonly nouns: readonly [singular: string, plural: string];
  /** The class of the type's own keyspace events. */
  readonly eventClass: EventClass;
  /** Undefined for a type of the Redis server itself. */
  readonly module?: RedisModule;
  /** Undefined if every server can be sent the values, if only as strings. */
  readonly oldestServer?: OldestServer;
  /** Undefined if only whole keys expire. */
  readonly expiringElements?: ExpiringElements;
  /** Writes may change parts of a value, such as consumer groups, that count as no change of the key. */
  readonly changesUncounted?: boolean;
}

/** Tags are bytes. */
const TAG_COUNT = 256;

/** A list of data types, indexed by tag. */
export class TypeTable<Type extends TypeTraits = TypeTraits> {
  readonly all: readonly Type[];
  readonly #byTag: (Type | undefined)[] = new Array(TAG_COUNT).fill(undefined);

  constructor(types: readonly Type[]) {
    this.all = types;
    for (const type of types) {
      assert(this.#byTag[type.tag] === undefined, "two types have one tag");
      this.#byTag[type.tag] = type;
    }
  }

  /** The type of a tag that the core has returned. */
  ofTag(tag: number): Type {
    const type = this.#byTag[tag];
    // A call of `assert` costs more than a short command.
    return type ?? assert.fail("the core has a type that is not registered");
  }
}

/** Values in both tiers of a type that has an `oldestServer`. */
export function valueCount(x: Exports, type: TypeTraits): number {
  return type.oldestServer!.count(x) + x.tierValues(type.tag);
}

/** The Redis that AiKv can send a type to, for messages: `Redis 8.8 with the bf module`. */
export function serverFor({ module, oldestServer }: TypeTraits): string {
  const server = (oldestServer?.form ?? "redis-7.0").replace(
    "redis-",
    "Redis ",
  );
  return module?.isOptional
    ? `${server} with the ${module.name} module`
    : server;
}
