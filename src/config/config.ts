import { untilNul } from "../base/byte_string.ts";
import { fileErrorText } from "../base/file_error.ts";
import type { ConfigEnvironment } from "./environment.ts";
import { globMatches } from "./glob_match.ts";
import { camelCase, type Option, type ParseContext } from "./option_types.ts";
import {
  defaultRawValue,
  fieldOf,
  formatRawValue,
  isUnchanged,
  parseRawValue,
  type RawValue,
} from "./option_value.ts";
import {
  type ConfigValues,
  type OptionEntry,
  type OptionName,
  OptionTable,
  type OptionValues,
} from "./options.ts";
import { type PasswordLine, rewriteFile } from "./rewrite.ts";
import { formatKeyspaceEvents } from "./keyspace_events.ts";

/** Circumstances of a `CONFIG SET`: the client, and the moment. */
export interface SetRequest {
  /** The client is on a Unix socket or a loopback address. */
  readonly isLocalClient: boolean;
  /** The data set is being loaded. */
  readonly isLoading: boolean;
}

/** A listener: applies the new values, or returns why it cannot. */
export type Apply = () => string | null;

/** An option about to be set. */
interface Assignment {
  readonly entry: OptionEntry;
  readonly value: string;
}

/**
 * The configuration: every option's value, and what `CONFIG` does with them.
 *
 * Names and values in and out are byte strings (see `byte_string.ts`); the
 * fields of {@linkcode Config.values} are decoded.
 */
export class Config<Own extends Option = never> {
  /**
   * The current values, by name in camel case. Plain fields: reading one costs
   * nothing. The object stays the same for the life of the configuration.
   */
  readonly values: ConfigValues<Own>;
  /** Absolute path of the configuration file; `null` without one. */
  file: string | null = null;
  /**
   * The `user …` lines for `CONFIG REWRITE`; while nobody provides them, those
   * in the file are left alone.
   */
  userLines: (() => string[]) | null = null;
  /** For `CONFIG REWRITE`, from whoever knows the default user. */
  passwordLine: () => PasswordLine = () => "write";
  /** Lines of modules that need not be loaded, for `CONFIG REWRITE`. */
  readonly moduleLines: string[] = [];
  /** The options that the arguments of `loadmodule` lines have set. */
  readonly moduleOptions: Set<string> = new Set();
  /** Options that the file or the command line names. */
  readonly configured: Set<Option> = new Set();
  /** Names there that are accepted although they are no options, and why. */
  readonly ignoredOptions: Map<string, string> = new Map();
  /**
   * Resolves when what was changed last has taken effect; undefined if it has.
   * `CONFIG SET` answers no sooner.
   */
  settling: Promise<void> | undefined = undefined;

  readonly environment: ConfigEnvironment;
  readonly table: OptionTable;
  readonly #raw = new Map<Option, RawValue>();
  readonly #fields: Record<string, unknown>;
  readonly #listeners = new Map<Option, Apply[]>();

  /** Without a table, it has the server's options only. */
  constructor(environment: ConfigEnvironment, table = new OptionTable([])) {
    this.table = table;
    this.environment = environment;
    this.#fields = Object.fromEntries(this.table.options.map((option) => {
      const raw = defaultRawValue(option);
      this.#raw.set(option, raw);
      return [camelCase(option.name), fieldOf(option, raw)];
    }));
    this.values = this.#fields as ConfigValues<Own>;
    const directory = this.table.find("dir")!.option;
    this.#store(directory, environment.files.currentDirectory());
  }

  /**
   * Calls `apply` after `CONFIG SET` has changed one or several of `names`;
   * once, even if it changed all of them. If `apply` returns a reason, the
   * command fails with it, the old values come back, and `apply` is called
   * again to apply those.
   */
  onChange(
    names: OptionName<Own> | readonly (OptionName<Own> | Option)[],
    apply: Apply,
  ): void {
    for (const name of typeof names === "string" ? [names] : names) {
      const { option } = this.table.find(
        typeof name === "string" ? name : name.name,
      )!;
      this.#listeners.getOrInsert(option, []).push(apply);
    }
  }

  /** The same configuration, typed for the options that a subsystem or a data type declares. */
  of<Some extends Option>(_options: readonly Some[]): Config<Some> {
    return this as unknown as Config<Some>;
  }

  /** `values`, typed for the options that a data type declares. It costs nothing. */
  valuesOf<Some extends Option>(_options: readonly Some[]): OptionValues<Some> {
    return this.#fields as OptionValues<Some>;
  }

  /** Calls `apply` with the values of a data type's options, now and after each change. */
  follow<Some extends Option>(
    options: readonly Some[],
    apply: (values: OptionValues<Some>) => void,
  ): void {
    const run = (): null => {
      apply(this.valuesOf(options));
      return null;
    };
    this.onChange(options, run);
    run();
  }

  /** `CONFIG SET` is answered when this is over, too. */
  settle(work: Promise<void> | undefined): void {
    if (work === undefined) return;
    const settling = Promise.all([this.settling, work]).then(() => {
      if (this.settling === settling) this.settling = undefined;
    });
    this.settling = settling;
  }

  /** The pairs `CONFIG GET pattern …` answers with. */
  get(patterns: readonly string[]): [name: string, value: string][] {
    const found = new Map<string, [string, string]>();
    const add = (shownName: string, { name, option }: OptionEntry) =>
      found.getOrInsertComputed(name, () => [shownName, this.text(option)]);
    for (const pattern of patterns) {
      if (!/[[*?]/.test(pattern)) {
        // A plain name is answered as it was typed.
        const entry = this.table.find(pattern);
        if (entry) add(pattern, entry);
        continue;
      }
      for (const entry of this.table.entries) {
        if (entry.isHidden) continue;
        if (globMatches(pattern, entry.name, { ignoreCase: true })) {
          add(entry.name, entry);
        }
      }
    }
    return [...found.values()];
  }

  /**
   * Does `CONFIG SET name value …`: all of it or nothing. `null` if it is
   * done, else the error for the client, with its code and without the `-`.
   */
  set(
    pairs: readonly (readonly [name: string, value: string])[],
    request: SetRequest,
  ): string | null {
    const assignments: Assignment[] = [];
    for (const [name, value] of pairs) {
      const entry = this.table.find(name);
      if (!entry) {
        return oneLine(
          `ERR Unknown option or number of arguments for CONFIG SET - '${
            untilNul(name)
          }'`,
        );
      }
      const refusal = this.#refusal(entry, value, request);
      if (refusal === LOADING) return LOADING;
      if (refusal) return setError(name, refusal);
      if (assignments.some((earlier) => earlier.entry === entry)) {
        return setError(name, "duplicate parameter");
      }
      assignments.push({ entry, value });
    }
    const failure = this.#setAll(assignments);
    if (failure) return failure;
    for (const { entry: { option } } of assignments) {
      if (!option.noop || this.#isDefault(option)) continue;
      const { reason } = noEffect([option.name], option.noop);
      this.environment.log("warning", reason);
    }
    return null;
  }

  /**
   * Does `CONFIG REWRITE`. `null` if the file is written, else the error for
   * the client. `isComplete`: with the options that have their default.
   */
  rewrite(isComplete = false): string | null {
    if (this.file === null) {
      return "ERR The server is running without a config file";
    }
    try {
      rewriteFile(this, this.file, isComplete);
    } catch (error) {
      const text = fileErrorText(error);
      this.environment.log("warning", `CONFIG REWRITE failed: ${text}`);
      return oneLine(`ERR Rewriting config file: ${text}`);
    }
    this.environment.log("warning", "CONFIG REWRITE executed with success.");
    return null;
  }

  /** True if the value of this name must not appear in logs, SLOWLOG or MONITOR. */
  isSensitive(name: string): boolean {
    return this.table.find(name)?.option.isSensitive ?? false;
  }

  /** True if a client may do what an option such as `enable-debug-command` guards. */
  allows(
    action:
      | "enable-debug-command"
      | "enable-module-command"
      | "enable-protected-configs",
    isLocalClient: boolean,
  ): boolean {
    const setting = this.#raw.get(this.table.find(action)!.option);
    return setting === "yes" || (setting === "local" && isLocalClient);
  }

  /**
   * Sets an option without asking whether it may be set, and without calling
   * listeners: for the configuration file, and for commands that change an
   * option by other means. Returns what is wrong with the arguments.
   */
  assign(
    name: OptionName<Own> | Option,
    args: readonly string[],
    isAppending = false,
  ): string | null {
    const option = typeof name === "string"
      ? this.table.find(name)!.option
      : name;
    const parsed = parseRawValue(
      option,
      args,
      this.#context(option, isAppending),
    );
    if ("error" in parsed) return parsed.error;
    this.#store(option, parsed.value);
    return null;
  }

  /** `assign` with a value as `CONFIG SET` takes it. An unknown name is ignored. */
  assignText(name: string, text: string): void {
    const option = this.table.find(name)?.option;
    if (option !== undefined) this.assign(option, splitValue(option, text));
  }

  /** The value of an option as `CONFIG GET` shows it. */
  text(option: Option): string {
    return formatRawValue(option, this.#raw.get(option));
  }

  /** The same in the form that sets it again: `CONFIG GET` leaves out some classes of events. */
  exactText(option: Option): string {
    return option.name === "notify-keyspace-events"
      ? formatKeyspaceEvents(this.#raw.get(option) as number, true)
      : this.text(option);
  }

  /** The value of an option as it is kept. */
  raw(option: Option): RawValue {
    return this.#raw.get(option);
  }

  /**
   * The settings that have no effect, as sentences that say so. The start logs
   * them: an operator must not believe in a setting that is ignored. Each option
   * that differs from its default has a sentence; those that the configuration
   * merely repeats share one, as do those that are ignored for the same reason.
   */
  ineffective(): { name: string; reason: string }[] {
    const changed: { name: string; reason: string }[] = [];
    const others = new Map(this.ignoredOptions);
    for (const option of this.table.options) {
      const { name, noop } = option;
      if (!noop) continue;
      if (!this.#isDefault(option)) changed.push(noEffect([name], noop));
      else if (this.configured.has(option)) others.set(name, AT_DEFAULT);
    }
    const byReason = Map.groupBy(others.keys(), (name) => others.get(name)!);
    return [
      ...changed,
      ...[...byReason].map(([reason, names]) => noEffect(names, reason)),
    ];
  }

  #isDefault(option: Option): boolean {
    return this.text(option) ===
      formatRawValue(option, defaultRawValue(option));
  }

  /** Moves numbers that may be given out of range back into it. */
  clamp(): void {
    for (const option of this.table.options) {
      if (option.kind !== "number" || !option.clampTo) continue;
      const value = this.#raw.get(option) as bigint;
      const [low, high] = option.clampTo;
      if (value < low) this.#store(option, low);
      if (value > high) this.#store(option, high);
    }
  }

  #store(option: Option, raw: RawValue): void {
    this.#raw.set(option, raw);
    this.#fields[camelCase(option.name)] = fieldOf(option, raw);
  }

  #context(option: Option, isAppending: boolean): ParseContext<unknown> {
    const { files, log } = this.environment;
    return {
      current: this.#raw.get(option),
      isAppending,
      currentDirectory: () => files.currentDirectory(),
      changeDirectory: (path) => {
        try {
          files.changeDirectory(path);
          return null;
        } catch (error) {
          return fileErrorText(error);
        }
      },
      warn: (message) => log("warning", message),
    };
  }

  /** Why this option may not be set now; `null` if it may. */
  #refusal(
    { option }: OptionEntry,
    value: string,
    request: SetRequest,
  ): string | null {
    if (option.isImmutable) {
      // Tools that set again all that is listed know which ones of Redis's to
      // leave out, but not of ours, Valkey's or the search module's.
      const isUnknown = option.since === "aikv" || option.since === "valkey" ||
        option.name.startsWith("search-");
      return isUnknown && value === this.text(option)
        ? null
        : "can't set immutable config";
    }
    if (
      option.isProtected &&
      !this.allows("enable-protected-configs", request.isLocalClient)
    ) {
      return "can't set protected config";
    }
    return request.isLoading && option.isDeniedLoading ? LOADING : null;
  }

  /** Sets, then applies. On failure, returns the error, and every option has its old value again. */
  #setAll(assignments: readonly Assignment[]): string | null {
    const before = assignments.map(({ entry }) => this.text(entry.option));
    /** Listeners to call, each with the option it is called for. */
    const pending = new Map<Apply, string>();
    for (const [index, { entry, value }] of assignments.entries()) {
      const { option, name } = entry;
      const rawBefore = this.#raw.get(option);
      const error = this.assign(option, splitValue(option, value));
      if (error) {
        this.#restore(assignments.slice(0, index + 1), before, []);
        return setError(name, error);
      }
      if (isUnchanged(option, rawBefore, this.#raw.get(option))) continue;
      for (const listener of this.#listeners.get(option) ?? []) {
        pending.getOrInsert(listener, name);
      }
    }
    this.clamp();
    for (const [apply, name] of pending) {
      const reason = apply();
      if (reason === null) continue;
      this.environment.log(
        "warning",
        `CONFIG SET could not apply ${name}, and rolls back its changes.`,
      );
      this.#restore(assignments, before, [...pending.keys()]);
      return setError(name, reason);
    }
    return null;
  }

  #restore(
    assignments: readonly Assignment[],
    before: readonly string[],
    listeners: readonly Apply[],
  ): void {
    for (const [index, { entry }] of assignments.entries()) {
      const { option, name } = entry;
      const error = this.assign(option, splitValue(option, before[index]));
      if (error) {
        this.environment.log(
          "warning",
          `CONFIG SET could not roll ${name} back to '${
            before[index]
          }': ${error}`,
        );
      }
    }
    for (const apply of listeners) {
      const reason = apply();
      if (reason !== null) {
        this.environment.log(
          "warning",
          `Failed applying restored failed CONFIG SET command: ${reason}`,
        );
      }
    }
  }
}

const LOADING = "LOADING Redis is loading the dataset in memory";

const AT_DEFAULT = "See docs/reference/options.md for the reasons.";

/** The sentence for the log about options that are ignored. */
function noEffect(
  names: readonly string[],
  why: string,
): { name: string; reason: string } {
  const list = names.map((name) => `'${name}'`).join(", ");
  const subject = names.length === 1
    ? `Option ${list} has`
    : `Options ${list} have`;
  return { name: names.join(" "), reason: `${subject} no effect: ${why}` };
}

function setError(name: string, reason: string): string {
  return oneLine(
    `ERR CONFIG SET failed (possibly related to argument '${name}') - ${reason}`,
  );
}

/** An error reply is one line. */
function oneLine(text: string): string {
  return text.replace(/[\r\n]/g, " ");
}

/** `CONFIG SET` gives all arguments of an option in one, separated by spaces. */
function splitValue(option: Option, value: string): string[] {
  if (!option.isMultiArgument) return [value];
  return value === "" ? [] : value.split(" ");
}
