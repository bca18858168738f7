/** The state of a server that each part of the catalog stands for. */

import { describeUser, userOfRules } from "../../../acl/mod.ts";
import { fromBytes, toBytes } from "../../../base/byte_string.ts";
import { FileError } from "../../../base/file_error.ts";
import { REWRITE_SIGNATURE } from "../../../config/mod.ts";
import type { Scripting } from "../../../scripting/node/scripting.ts";
import type { Server } from "../../../server/server.ts";
import { OVERSIZED, type PartName } from "../entries.ts";
import { applyUserEdit, type Edit, type EditOutcome } from "../user_edits.ts";

/** The line of a configuration file that is made again for each new container, as the chart's is. */
const GENERATED = /^# aikv: generated$/m;

/** A generated file is `temporary` after `CONFIG REWRITE`, because what that wrote will be lost. */
type FileKind = "lasting" | "generated" | "temporary";

/** Reads and changes the items of one part on this node. Values are null for what is absent. */
export interface Part {
  /** Returns undefined if an entry has to be applied in any case. */
  valueOf(name: string): string | null | undefined;
  /** Returns what is wrong with the value, if anything. */
  apply(name: string, value: string | null): string | undefined;
  /** For a part that configuration files define: the file, and the names of its items. */
  readonly file?: {
    kind(): FileKind;
    names(): string[];
  };
  /** Whether an item can be applied now. By default it can. */
  readonly isReady?: (name: string) => boolean;
  /** Whether a node must load its data with the value under which it wrote the files. */
  readonly affectsLoading?: (name: string) => boolean;
  /** Whether a node may have a value of its own. */
  readonly mayDiffer?: (name: string) => boolean;
  /** Applies an edit of a file to the current value. By default it replaces that. */
  readonly applyEdit?: (
    value: string | null,
    edit: Edit,
    passwords: readonly string[],
  ) => EditOutcome;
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
  "access" | "config" | "core" | "effects" | "files" | "state"
>;

function configurationKind({ config, files }: PartsHost): FileKind {
  let text = "";
  try {
    if (config.file !== null) text = fromBytes(files.readFile(config.file));
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
  if (!GENERATED.test(text)) return "lasting";
  return text.includes(REWRITE_SIGNATURE) ? "temporary" : "generated";
}

function users(host: PartsHost): Part {
  const { access, config } = host;
  const { users } = access;
  return {
    file: {
      kind: () =>
        config.values.aclfile === "" ? configurationKind(host) : "lasting",
      names: () => users.all().map(({ name }) => name),
    },
    valueOf(name) {
      const user = users.get(name);
      return user === undefined ? null : describeUser(user);
    },
    applyEdit: (value, edit, passwords) =>
      applyUserEdit(value, edit, passwords, users.context),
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

function options(host: PartsHost): Part {
  const { config, state } = host;
  const { table } = config;
  const optionOf = (name: string) => {
    const option = table.find(name)?.option;
    return option && table.scopeOf(option) !== "node" ? option : undefined;
  };
  const affectsLoading = (name: string): boolean =>
    optionOf(name)?.isDeniedLoading === true;
  return {
    file: {
      kind: () => configurationKind(host),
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
        const problem = scripting.libraries.loadSaved(toBytes(value), true);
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
