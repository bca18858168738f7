/**
 * Entries made of the specs of all commands: dense ids, full names, key
 * ranges, flags and ACL categories as bits. Handlers that speak about other
 * commands take these types from here.
 */

import { assert } from "../base/assert.ts";
import { lowerCase } from "../base/byte_string.ts";
import type { RdbForm } from "../base/rdb_form.ts";
import { legacyKeyRange } from "./key_positions.ts";
import {
  ACL_CATEGORIES,
  type AclCategory,
  COMMAND_FLAGS,
  type CommandFlag,
  type CommandGroup,
  type CommandMetadata,
  GENERAL_GROUPS,
  HIDDEN_FLAGS,
} from "./metadata.ts";
import type { EventClass, TypeTraits } from "../keyspace/mod.ts";
import { DEFAULT_TRAITS, type Traits } from "./traits.ts";

/** A command or subcommand with everything derived from its spec. */
export interface CommandEntry {
  /** Its index in `CommandTable.entries`. */
  readonly id: number;
  /** Lower case; of a subcommand with its container: `client|list`. */
  readonly fullName: string;
  readonly spec: CommandMetadata;
  readonly traits: Traits;
  /** The container of a subcommand. */
  readonly parent: CommandEntry | undefined;
  readonly subcommands: readonly CommandEntry[];
  /** The spec's, which is slower to read: specs have many shapes. */
  readonly arity: number;
  /** Position of the first key; 0: none at a fixed position. */
  readonly firstKey: number;
  /** Position of the last key; negative: counted from the last argument (-1). */
  readonly lastKey: number;
  readonly keyStep: number;
  /** One bit a flag, see {@link FLAG_BITS}; with `movablekeys` where it follows from the keys. */
  readonly flagBits: number;
  /** One bit a category, see `CommandTable.categoryBits`; with the implied ones. */
  readonly aclBits: number;
  /** False for a container that is nothing without a subcommand. */
  readonly hasHandler: boolean;
  /** The command may write documents, or values that it is given as bytes. */
  readonly foreignData: "documents" | "any" | undefined;
  /** The command may write data that some replicas cannot hold. */
  readonly mayBeUnfit: boolean;
  /**
   * Readers of this form of data know the command; undefined: Redis 7.0 does. What only
   * AiKv knows has to be translated for others, if these have a place for it.
   */
  readonly knownWith: RdbForm | undefined;
  /** The oldest form that has the command's data type, which its rewrites need too; undefined: all have it. */
  readonly typeForm: RdbForm | undefined;
  /** The class of the keyspace events of the command's data type, if it has one. */
  readonly eventClass: EventClass | undefined;
  /** Whether its keys hold strings. */
  readonly isForStrings: boolean;
  /** Whether a reply may tell of data, or of what became of them. */
  readonly tellsOfData: boolean;
}

/** A data type or a subsystem, as the command table sees it. */
export interface CommandOwner<Spec> extends
  Partial<
    Pick<
      TypeTraits,
      "eventClass" | "module" | "oldestServer" | "expiringElements"
    >
  > {
  /** The top-level commands. */
  readonly commands: readonly Spec[];
  /** The groups that its commands add to the general ones, with their headings in the reference. */
  readonly groups?: Readonly<Record<CommandGroup, string>>;
  /**
   * The ACL categories that its commands add. A module's categories apply to all of them;
   * any other applies to the group of the same name.
   */
  readonly aclCategories?: readonly AclCategory[];
  /** Whether a Redis replica is sent the value's text, as a string, instead of the commands. */
  readonly isReplicatedAsText?: boolean;
}

type Owner = CommandOwner<CommandMetadata>;

/** The most names that have a bit each, so that the bits stay positive 32-bit integers. */
export const BITS_MAX = 31;

/** The bit of every command flag: 1 << its place in `COMMAND_FLAGS`. */
export const FLAG_BITS: Readonly<Record<CommandFlag, number>> = bitsOf(
  COMMAND_FLAGS,
);

/** A command with one of these flags may have effects. */
export const CHANGE_FLAGS: number = FLAG_BITS.write | FLAG_BITS.may_replicate;

/** The bit of every category in `ACL_CATEGORIES`: 1 << its place. */
export const ACL_BITS: Readonly<Record<typeof ACL_CATEGORIES[number], number>> =
  bitsOf(
    ACL_CATEGORIES,
  );

/** A `rename-command` line; an empty new name takes the command away. */
export interface Rename {
  readonly from: string;
  readonly to: string;
}

/** All commands, numbered: top-level commands first, in their given order, then subcommands. */
export class CommandTable<Spec extends CommandMetadata = CommandMetadata> {
  /** Index is id. */
  readonly specs: readonly Spec[];
  /** Index is id; with those that `rename-command` took away. */
  readonly entries: readonly CommandEntry[];
  /** The top-level commands that can be called, in the order of their ids. */
  readonly commands: readonly CommandEntry[];
  /** Top-level commands by the names they are called by, lower case. */
  readonly names: ReadonlyMap<string, CommandEntry>;
  /** The top-level commands that clients cannot call by their own names, by those names. */
  readonly renamed: ReadonlyMap<string, CommandEntry>;
  /** The bit of every ACL category, in the order of `ACL CAT`. It extends {@link ACL_BITS}. */
  readonly categoryBits: ReadonlyMap<AclCategory, number>;

  /**
   * @param renames applied in turn; one that names no command is passed over
   * @param types the data types and subsystems to which some of the commands belong
   * @throws Error if two commands have the same name, or one has an undeclared group or category.
   */
  constructor(
    specs: readonly Spec[],
    renames: readonly Rename[] = [],
    types: readonly CommandOwner<Spec>[] = [],
  ) {
    const categories = new Set([
      ...ACL_CATEGORIES,
      ...types.flatMap(({ aclCategories }) => aclCategories ?? []),
    ]);
    this.categoryBits = new Map(Object.entries(bitsOf([...categories])));
    const owners = new Map<CommandMetadata, Owner>(
      types.flatMap((type) => type.commands.map((spec) => [spec, type])),
    );
    const entryOf = (
      id: number,
      spec: CommandMetadata,
      parent: CommandEntry | undefined,
      subcommands: readonly CommandEntry[],
    ): CommandEntry => {
      const owner = owners.get(parent?.spec ?? spec);
      return newEntry(id, spec, parent, subcommands, owner, this.categoryBits);
    };
    const lists = specs.map((): CommandEntry[] => []);
    const topLevel = specs.map((spec, id) =>
      entryOf(id, spec, undefined, lists[id])
    );
    const entries = topLevel.slice();
    for (const parent of topLevel) {
      for (const spec of parent.spec.subcommands ?? []) {
        const entry = entryOf(entries.length, spec, parent, []);
        entries.push(entry);
        lists[parent.id].push(entry);
      }
    }
    this.entries = entries;
    this.specs = [...specs, ...specs.flatMap((spec) => spec.subcommands ?? [])];
    const fullNames = new Set<string>();
    for (const { fullName } of entries) {
      if (fullNames.has(fullName)) {
        throw new Error(`two commands are named ${fullName}`);
      }
      fullNames.add(fullName);
    }
    const names = new Map(topLevel.map((entry) => [entry.fullName, entry]));
    for (const { from, to } of renames) {
      const entry = names.get(lowerCase(from));
      if (entry === undefined) continue;
      names.delete(lowerCase(from));
      if (to !== "") names.set(lowerCase(to), entry);
    }
    this.names = names;
    this.renamed = new Map(
      topLevel.filter((entry) => names.get(entry.fullName) !== entry)
        .map((entry) => [entry.fullName, entry]),
    );
    const callable = new Set(names.values());
    this.commands = topLevel.filter((entry) => callable.has(entry));
  }

  /**
   * Looks up `get` or `client|list`, without regard to case, by the names
   * commands are called by.
   */
  find(name: string): CommandEntry | undefined {
    const [own, sub, ...rest] = lowerCase(name).split("|");
    const entry = this.names.get(own);
    if (sub === undefined || entry === undefined) return entry;
    if (rest.length > 0) return undefined;
    return entry.subcommands.find(({ spec }) => spec.name === sub);
  }

  /** A top-level command by its own name or by the one that clients use, in lower case. */
  byAnyName(name: string): CommandEntry | undefined {
    return this.names.get(name) ?? this.renamed.get(name);
  }

  /** The ACL categories of a command with the implied ones, without `@`, in Redis's order. */
  categoriesOf({ aclBits }: CommandEntry): AclCategory[] {
    return [...this.categoryBits].filter(([, bit]) => (aclBits & bit) !== 0)
      .map(([category]) => category);
  }
}

function newEntry(
  id: number,
  spec: CommandMetadata,
  parent: CommandEntry | undefined,
  subcommands: readonly CommandEntry[],
  owner: Owner | undefined,
  categoryBits: ReadonlyMap<AclCategory, number>,
): CommandEntry {
  const isDeclared = [GENERAL_GROUPS, owner?.groups ?? {}]
    .some((groups) => Object.hasOwn(groups, spec.group));
  if (!isDeclared) {
    throw new Error(`${spec.name} has the undeclared group ${spec.group}`);
  }
  const range = legacyKeyRange(spec.keys ?? []);
  let flagBits = range.isMovable ? FLAG_BITS.movablekeys : 0;
  for (const flag of spec.flags) flagBits |= FLAG_BITS[flag];
  return {
    id,
    fullName: parent === undefined
      ? spec.name
      : `${parent.spec.name}|${spec.name}`,
    spec,
    traits: { ...DEFAULT_TRAITS, ...parent?.spec.traits, ...spec.traits },
    parent,
    subcommands,
    arity: spec.arity,
    firstKey: range.firstKey,
    lastKey: range.lastKey,
    keyStep: range.keyStep,
    flagBits,
    aclBits: aclBitsOf(spec, owner, categoryBits),
    hasHandler: "handler" in spec && spec.handler !== undefined,
    foreignData: foreignDataOf(spec, owner),
    mayBeUnfit: mayBeUnfit(spec, owner),
    knownWith: knownWith(spec, owner),
    typeForm: owner?.oldestServer?.form,
    eventClass: owner?.eventClass,
    isForStrings: STRING_GROUPS.includes(spec.group),
    tellsOfData: tellsOfData(spec),
  };
}

/** The categories a spec names and those its module, group and flags imply (Redis: `setImplicitACLCategories`). */
function aclBitsOf(
  spec: CommandMetadata,
  owner: Owner | undefined,
  categoryBits: ReadonlyMap<AclCategory, number>,
): number {
  // As in Redis, a container of subcommands is not in its group's category.
  const group = spec.subcommands ? undefined : spec.group.replace("-", "");
  const implied = (owner?.aclCategories ?? []).filter((category) =>
    owner?.module !== undefined || category === group
  );
  let bits = 0;
  for (const category of [...spec.acl ?? [], ...implied]) {
    const bit = categoryBits.get(category);
    if (bit === undefined) {
      throw new Error(`${spec.name} has the undeclared category ${category}`);
    }
    bits |= bit;
  }
  const has = (flag: CommandFlag) => spec.flags.includes(flag);
  if (has("write")) bits |= ACL_BITS.write;
  // A script may read, but is not a reader: it can do more than that.
  if (has("readonly") && (bits & ACL_BITS.scripting) === 0) {
    bits |= ACL_BITS.read;
  }
  if (has("admin")) bits |= ACL_BITS.admin | ACL_BITS.dangerous;
  if (has("pubsub")) bits |= ACL_BITS.pubsub;
  if (has("fast")) bits |= ACL_BITS.fast;
  if (has("blocking")) bits |= ACL_BITS.blocking;
  if ((bits & ACL_BITS.fast) === 0) bits |= ACL_BITS.slow;
  return bits;
}

const STRING_GROUPS: readonly CommandMetadata["group"][] = [
  "string",
  "bitmap",
  "hyperloglog",
];
function tellsOfData({ group, flags }: CommandMetadata): boolean {
  // How many have heard a message is all that PUBLISH tells.
  if (group === "pubsub") return false;
  return flags.includes("write") || flags.includes("readonly") ||
    flags.includes("may_replicate");
}

function foreignDataOf(
  spec: CommandMetadata,
  owner: Owner | undefined,
): CommandEntry["foreignData"] {
  if (!spec.flags.includes("write")) return undefined;
  if (spec.traits?.writesAnyType) return "any";
  return owner?.isReplicatedAsText ? "documents" : undefined;
}

/** Whether a command is newer than Redis 7.0, and writes. */
function isNew({ flags, since }: CommandMetadata): boolean {
  return flags.includes("write") && parseFloat(since) > 7;
}

function mayBeUnfit(spec: CommandMetadata, owner: Owner | undefined): boolean {
  // Payloads of DUMP may hold anything.
  if (foreignDataOf(spec, owner) !== undefined) return true;
  if (owner?.oldestServer !== undefined) return spec.flags.includes("write");
  return owner?.expiringElements !== undefined && isNew(spec);
}

function knownWith(
  spec: CommandMetadata,
  owner: Owner | undefined,
): RdbForm | undefined {
  if (owner?.isReplicatedAsText) return "aikv";
  if (!spec.flags.includes("write")) return undefined;
  // The `since` of a module's command is a version of the module.
  if (owner?.oldestServer !== undefined) return owner.oldestServer.form;
  if (!isNew(spec)) return undefined;
  return owner?.expiringElements?.form ?? "aikv";
}

/** The flags `COMMAND INFO` shows for a command, in its order. */
export function visibleFlags(entry: CommandEntry): CommandFlag[] {
  return COMMAND_FLAGS.filter((flag) =>
    (entry.flagBits & FLAG_BITS[flag]) !== 0 && !HIDDEN_FLAGS.includes(flag)
  );
}

function bitsOf<Name extends string>(
  names: readonly Name[],
): Record<Name, number> {
  assert(names.length <= BITS_MAX, "too many names for a bit each");
  const bits = {} as Record<Name, number>;
  names.forEach((name, index) => bits[name] = 1 << index);
  return bits;
}
