/** The state of a server that each part of the catalog stands for. */

import { describeUser, userOfRules } from "../../../acl/mod.ts";
import { fromBytes, toBytes } from "../../../base/byte_string.ts";
import type { Scripting } from "../../../scripting/node/scripting.ts";
import type { Server } from "../../../server/server.ts";
import { OVERSIZED, type PartName } from "../entries.ts";
import { mergeUserEdit } from "../user_edits.ts";

/** Reads and changes the items of one part on this node. Values are null for what is absent. */
export interface Part {
  /** Returns undefined if an entry has to be applied in any case. */
  valueOf(name: string): string | null | undefined;
  /** Returns what is wrong with the value, if anything. */
  apply(name: string, value: string | null): string | undefined;
  /** For a part that configuration files define: the file, and the names of its items. */
  readonly file?: {
    path(): string | null;
    names(): string[];
    /** Whether the file holds nothing but this part. */
    isOnlyForPart?(): boolean;
  };
  /** Whether an item can be applied now. By default it can. */
  readonly isReady?: (name: string) => boolean;
  /** Whether a node must load its data with the value under which it wrote the files. */
  readonly affectsLoading?: (name: string) => boolean;
  /** Whether a node may have a value of its own. */
  readonly mayDiffer?: (name: string) => boolean;
  /** Applies an edit of a file to the current value. Returns undefined if the two conflict. */
  readonly mergeEdit?: typeof mergeUserEdit;
  /** A value that an earlier release may have written, in this one's words. */
  readonly normalize?: (name: string, value: string) => string;
}

export type Parts = Readonly<Record<PartName, Part>>;

/** The search definitions, which a later subsystem owns. */
export interface CatalogDocument {
  /** Puts the definitions of the catalog's entry in force. */
  adopt(): void;
  /** Gives a catalog without definitions those in this node's data. */
  offer(): void;
  /** A client has flushed database 0 in all shards. Resolves when the document is empty too. */
  clear(): Promise<void>;
}

/** The state that the parts read and change, besides scripts and functions. */
export type PartsHost = Pick<
  Server,
  "access" | "config" | "core" | "effects" | "state"
>;

function users({ access, config }: PartsHost): Part {
  const { users } = access;
  return {
    file: {
      path: () => config.values.aclfile || config.file,
      isOnlyForPart: () => config.values.aclfile !== "",
      names: () => users.all().map(({ name }) => name),
    },
    valueOf(name) {
      const user = users.get(name);
      return user === undefined ? null : describeUser(user);
    },
    mergeEdit: mergeUserEdit,
    normalize(name, value) {
      const user = userOfRules(name, value, users.context);
      return typeof user === "string" ? value : describeUser(user);
    },
    apply(name, value) {
      const problem = access.adoptUser(name, value);
      const { requirepass } = config.values;
      // Only the hash of another node's password is known, and the old one is void.
      if (requirepass !== null && !users.default.accepts(requirepass)) {
        config.assign("requirepass", [""]);
      }
      return problem;
    },
  };
}

function options({ config, state }: PartsHost): Part {
  const { table } = config;
  const optionOf = (name: string) => {
    const option = table.find(name)?.option;
    return option && table.scopeOf(option) !== "node" ? option : undefined;
  };
  const affectsLoading = (name: string): boolean =>
    optionOf(name)?.isDeniedLoading === true;
  return {
    file: {
      path: () => config.file,
      names: () => table.options.map(({ name }) => name).filter(optionOf),
    },
    isReady: (name) => !state.isLoading || !affectsLoading(name),
    affectsLoading,
    mayDiffer(name) {
      const option = optionOf(name);
      return option === undefined || table.scopeOf(option) === "machine";
    },
    valueOf(name) {
      const option = optionOf(name);
      return option === undefined ? null : config.exactText(option);
    },
    apply(name, value) {
      if (optionOf(name) === undefined || value === null) {
        return "this release does not share that option";
      }
      const request = { isLocalClient: false, isLoading: false };
      return config.set([[name, value]], request) ?? undefined;
    },
  };
}

/** Libraries are data of a shard, so its leader changes them with effects. */
function functions(
  { core, effects }: PartsHost,
  scripting: Scripting,
  mayWrite: () => boolean,
): Part {
  return {
    isReady: mayWrite,
    valueOf(name) {
      const library = scripting.libraries.get(name);
      return library === undefined ? null : fromBytes(library.code);
    },
    apply(name, value) {
      if (value === OVERSIZED) return undefined;
      if (value === null) scripting.libraries.delete(name);
      else {
        const problem = scripting.loadSaved(toBytes(value), true);
        if (problem !== undefined) return problem;
      }
      core.x.dirtyAdd(1);
      if (!effects.isRecording) return undefined;
      const words = value === null
        ? ["DELETE", name]
        : ["LOAD", "REPLACE", toBytes(value)];
      effects.emitForAll(0, ["FUNCTION", ...words]);
      effects.close();
      return undefined;
    },
  };
}

/** The only deletion among scripts is that of `SCRIPT FLUSH`. */
function scripts({ core }: PartsHost, scripting: Scripting): Part {
  return {
    // EVAL may have cached the script, but not for good.
    valueOf: () => undefined,
    apply(_name, value) {
      if (value === null) return void scripting.flushScripts();
      const ptr = core.putText(value);
      if (ptr === 0) return "out of memory";
      const script = scripting.load(ptr, value.length, true);
      return typeof script === "string" ? script : undefined;
    },
  };
}

export function partsOf(
  host: PartsHost,
  scripting: Scripting,
  mayWrite: () => boolean,
  document: () => CatalogDocument | undefined,
): Parts {
  return {
    users: users(host),
    options: options(host),
    functions: functions(host, scripting, mayWrite),
    scripts: scripts(host, scripting),
    search: { valueOf: () => undefined, apply: () => void document()?.adopt() },
  };
}
