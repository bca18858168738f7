/** Has the core check permissions, without allocating, for kernels and handlers alike. */

import { CHANNEL, KEY, READ, type User, WRITE } from "../../acl/mod.ts";
import {
  type Core,
  SHAPE_CHANNEL,
  SHAPE_COUNTED,
  SHAPE_NO_KEYS,
  SHAPE_RANGE,
  SHAPE_STREAMS,
  SHAPE_UNKNOWN,
} from "../../core/mod.ts";
import {
  type CommandEntry,
  type CommandTable,
  FLAG_BITS,
} from "../../framework/entries.ts";
import { hasKeys } from "../../framework/key_positions.ts";
import type { KeyFlag } from "../../framework/spec.ts";

/** A SHAPE_*, and the places of the keys (asm/commands/shapes.ts). */
type Shape = readonly [kind: number, first: number, last: number, step: number];

const UNKNOWN: Shape = [SHAPE_UNKNOWN, 0, 0, 1];

/** Keeps the rights of one user in the core. */
export class CoreRights {
  readonly #core: Core;
  readonly #room: number;
  #selected: Uint8Array = new Uint8Array();

  constructor(core: Core, table: CommandTable) {
    this.#core = core;
    this.#room = core.x.rightsRoom();
    for (const entry of table.entries) {
      const shape = shapeOf(entry);
      const flags = (entry.spec.keys ?? []).flatMap(({ flags }) => flags);
      const permissions = shape[0] === SHAPE_CHANNEL
        ? CHANNEL
        : flags.includes("variable_flags")
        ? KEY | READ | WRITE
        : KEY | permissionsFor(flags);
      core.x.shapeSet(entry.id, entry.arity, ...shape, permissions);
    }
  }

  /** The next kernels run for this user. */
  select({ compiled }: User): void {
    if (compiled === this.#selected) return;
    this.#selected = compiled;
    this.#core.u8.set(compiled, this.#room);
  }

  /** True if the user may run the command in the current frame; false if that is not certain. */
  allow(user: User, entry: CommandEntry, db: number): boolean {
    if (user.isUnrestricted) return true;
    this.select(user);
    return this.#core.x.rightsAllow(entry.id, db) !== 0;
  }
}

/** The permissions that a command needs for a key with these flags. */
export function permissionsFor(flags: readonly KeyFlag[]): number {
  const writes = flags.includes("insert") || flags.includes("delete") ||
    flags.includes("update");
  return (flags.includes("access") ? READ : 0) | (writes ? WRITE : 0);
}

function shapeOf(entry: CommandEntry): Shape {
  const { spec, traits, flagBits, firstKey, lastKey, keyStep } = entry;
  // These need permissions for what no argument names: the keys of an index, for one.
  const usesMore = spec.group === "search" || spec.partOf !== undefined ||
    traits.databases !== undefined;
  if (usesMore) return UNKNOWN;
  if (traits.channels !== undefined) {
    const isPlain = traits.channels === "first" && !hasKeys(spec);
    return isPlain ? [SHAPE_CHANNEL, 1, 1, 1] : UNKNOWN;
  }
  if (!hasKeys(spec)) return [SHAPE_NO_KEYS, 0, 0, 1];
  if ((flagBits & FLAG_BITS.movablekeys) !== 0) return movableShapeOf(entry);
  const isPlain = spec.parseKeys === undefined && firstKey !== 0;
  return isPlain ? [SHAPE_RANGE, firstKey, lastKey, keyStep] : UNKNOWN;
}

function movableShapeOf({ spec: { keys, parseKeys } }: CommandEntry): Shape {
  if (keys?.length !== 1) return UNKNOWN;
  const [{ beginSearch: begin, findKeys: find, flags }] = keys;
  if (flags.includes("incomplete") || flags.includes("variable_flags")) {
    return UNKNOWN;
  }
  if (begin.type === "keyword" && begin.keyword === "STREAMS") {
    return [SHAPE_STREAMS, 0, 0, 1];
  }
  const isCounted = begin.type === "index" && find.type === "keynum" &&
    find.keyNumIndex === 0 && find.firstKey === 1 && find.keyStep === 1 &&
    parseKeys === undefined;
  return isCounted ? [SHAPE_COUNTED, begin.index, 0, 1] : UNKNOWN;
}
