/** The kinds of options, and the builders the table is written with. */

/**
 * The nodes of a cluster that a change of an option concerns.
 * - `cluster`: it changes what commands do, so all nodes take it.
 * - `machine`: nodes may differ on purpose. All take it only from the shared port, where
 *   a client cannot mean one of them.
 * - `node`: it names the node's addresses, files, secrets or role.
 */
export type OptionScope = "cluster" | "machine" | "node";

/** Properties of an option besides its kind and default. */
export interface OptionTraits {
  /** Overrides the scope of the option's group. */
  readonly scope?: OptionScope;
  /** Another name, older or of Valkey, which is accepted and listed too. */
  readonly alias?: string;
  /** `CONFIG GET` shows the alias only when named exactly. */
  readonly isAliasHidden?: boolean;
  /** Only the file and the command line may set it. */
  readonly isImmutable?: boolean;
  /** Its value must not appear in logs, SLOWLOG or MONITOR. */
  readonly isSensitive?: boolean;
  /** `CONFIG GET` shows it only when named exactly. */
  readonly isHidden?: boolean;
  /** `CONFIG SET` needs `enable-protected-configs`. */
  readonly isProtected?: boolean;
  /** `CONFIG SET` is refused while the data set loads. */
  readonly isDeniedLoading?: boolean;
  /** Setting it to the value it has is applied again: what it names may have changed. */
  readonly isVolatile?: boolean;
  /** Why AiKv accepts the option and does nothing. */
  readonly noop?: string;
  /** Where it comes from when Redis 7.0 does not have it. */
  readonly since?:
    | "7.2"
    | "7.4"
    | "8"
    | "8.6"
    | "8.8"
    | "8.12"
    | "valkey"
    | "aikv";
}

interface Named<Name extends string> extends OptionTraits {
  readonly name: Name;
  /** One sentence for the reference. */
  readonly summary: string;
  /** Takes any number of arguments. */
  readonly isMultiArgument?: boolean;
}

/** `yes` or `no`. */
export interface BoolOption<Name extends string = string> extends Named<Name> {
  readonly kind: "bool";
  readonly default: boolean;
  /** `save ""` makes its default `no` at the start. */
  readonly needsSavePoints?: boolean;
  /** Further values of another server, which AiKv reads as `yes` or `no` with a warning. */
  readonly substitution?: {
    readonly words: readonly string[];
    readonly as: "yes" | "no";
    readonly reason: string;
  };
}

/** How a number is written. */
export type NumberForm = "integer" | "memory" | "memory-or-percent" | "octal";

/** A 64-bit number. A percentage is stored as its negative. */
export interface NumberOption<Name extends string = string>
  extends Named<Name> {
  readonly kind: "number";
  readonly form: NumberForm;
  readonly isUnsigned: boolean;
  /** A memory value may also be `-1`. */
  readonly isMinusOneAllowed?: boolean;
  readonly min: bigint;
  readonly max: bigint;
  readonly default: bigint;
  /** Values outside are accepted, then moved to the nearer end. */
  readonly clampTo?: readonly [bigint, bigint];
  readonly validate?: Validate<bigint>;
  /** Replace Redis's errors for a text that is no number, and for a number out of range. */
  readonly errors?: { readonly invalid: string; readonly range: string };
}

/** Checks a value before it is set; returns what is wrong with it. */
export type Validate<T> = (value: T) => string | null;

/**
 * A string. `text` ends at the first NUL, as in C; `bytes` may hold any byte;
 * `path` is text whose value is decoded from UTF-8 for the file system.
 */
export interface StringOption<
  Name extends string = string,
  Default extends string | null = string | null,
> extends Named<Name> {
  readonly kind: "string";
  readonly form: "text" | "bytes" | "path";
  /** `null` when an empty string means "not set". */
  readonly default: Default;
  readonly validate?: Validate<string>;
}

/** One of several words. */
export interface EnumOption<
  Name extends string = string,
  Member extends string = string,
> extends Named<Name> {
  readonly kind: "enum";
  readonly members: readonly Member[];
  readonly default: NoInfer<Member>;
  /** Members that mean the same as another and are shown as it. */
  readonly synonyms?: Readonly<Partial<Record<Member, NoInfer<Member>>>>;
  /** Members AiKv knows but refuses, and why. */
  readonly refused?: Readonly<Partial<Record<Member, string>>>;
  /** Redis's error for another value, before the list of members. */
  readonly problem?: string;
}

/** Several words of a list, as bits; the word with no bit stands for none. */
export interface FlagsOption<
  Name extends string = string,
  Member extends string = string,
> extends Named<Name> {
  readonly kind: "flags";
  readonly members: Readonly<Record<Member, number>>;
  readonly default: number;
  readonly validate?: Validate<number>;
}

/** Tools of a special option's parser. */
export interface ParseContext<T> {
  readonly current: T;
  /** Add to the current value: a later line of the same configuration file. */
  readonly isAppending: boolean;
  /** Returns what went wrong. */
  changeDirectory(path: string): string | null;
  currentDirectory(): string;
  warn(message: string): void;
}

/** The outcome of parsing: a value, or what is wrong with the arguments. */
export type Parsed<T> = { readonly value: T } | { readonly error: string };

/** One line for the configuration file. */
export interface RewrittenLine {
  readonly line: string;
  /** Write it even if the file does not have the option yet. */
  readonly isForced: boolean;
}

/** An option with a format of its own. */
export interface SpecialOption<Name extends string = string, T = unknown>
  extends Named<Name> {
  readonly kind: "special";
  /** For the reference; a method, so that options of different `T` fit one list. */
  default(): T;
  parse(args: readonly string[], context: ParseContext<T>): Parsed<T>;
  format(value: T): string;
  /**
   * No line: what the file says about the option is removed. By default, one line with
   * the formatted value, unless that is empty.
   */
  rewrite?(value: T): RewrittenLine[];
  /** True if setting an equal value needs no listener. */
  isUnchanged?(before: T, after: T): boolean;
}

export type Option =
  | BoolOption
  | NumberOption
  | StringOption
  | EnumOption
  | FlagsOption
  | SpecialOption;

/** The type of an option's field in `config.values`. */
export type ValueOf<O> = O extends BoolOption ? boolean
  : O extends NumberOption ? number
  : O extends StringOption<string, infer Default>
    ? (Default extends null ? string | null : string)
  : O extends EnumOption<string, infer Member> ? Member
  : O extends FlagsOption<string, infer Member> ? readonly Member[]
  : O extends SpecialOption<string, infer T> ? T
  : never;

/** `maxmemory-policy` → `maxmemoryPolicy`. */
export type CamelCase<S extends string> = S extends
  `${infer Head}-${infer Tail}` ? `${Head}${Capitalize<CamelCase<Tail>>}`
  : S;

/** `maxmemory-policy` → `maxmemoryPolicy`. */
export function camelCase(name: string): string {
  return name.replace(/-(.)/g, (_, char: string) => char.toUpperCase());
}

/** The properties of a kind of option that its builder has no parameter for. */
type TraitsOf<Kind extends Option> = Partial<
  Omit<
    Kind,
    "kind" | "name" | "summary" | "default" | "members" | "min" | "max"
  >
>;

export function bool<const Name extends string>(
  name: Name,
  default_: boolean,
  summary: string,
  traits: TraitsOf<BoolOption> = {},
): BoolOption<Name> {
  return { ...traits, kind: "bool", name, summary, default: default_ };
}

export function number<const Name extends string>(
  name: Name,
  default_: bigint,
  range: readonly [min: bigint, max: bigint],
  summary: string,
  traits: TraitsOf<NumberOption> = {},
): NumberOption<Name> {
  return {
    form: "integer",
    isUnsigned: false,
    ...traits,
    kind: "number",
    name,
    summary,
    default: default_,
    min: range[0],
    max: range[1],
  };
}

export function string<
  const Name extends string,
  Default extends string | null,
>(
  name: Name,
  default_: Default,
  summary: string,
  traits: TraitsOf<StringOption> = {},
): StringOption<Name, Default> {
  return {
    form: "text",
    ...traits,
    kind: "string",
    name,
    summary,
    default: default_,
  };
}

export function oneOf<const Name extends string, const Member extends string>(
  name: Name,
  default_: NoInfer<Member>,
  members: readonly Member[],
  summary: string,
  traits: TraitsOf<EnumOption<string, NoInfer<Member>>> = {},
): EnumOption<Name, Member> {
  return { ...traits, kind: "enum", name, summary, members, default: default_ };
}

export function flags<const Name extends string, Member extends string>(
  name: Name,
  members: Readonly<Record<Member, number>>,
  summary: string,
  traits: TraitsOf<FlagsOption> = {},
): FlagsOption<Name, Member> {
  return {
    ...traits,
    kind: "flags",
    name,
    summary,
    members,
    default: 0,
    isMultiArgument: true,
  };
}

export function special<const Name extends string, T>(
  name: Name,
  summary: string,
  definition: Pick<
    SpecialOption<Name, T>,
    | "default"
    | "parse"
    | "format"
    | "rewrite"
    | "isUnchanged"
    | "isMultiArgument"
  >,
  traits: OptionTraits = {},
): SpecialOption<Name, T> {
  return { ...traits, ...definition, kind: "special", name, summary };
}

/** Gives several options the traits that they have in common. */
export function sharing<const Some extends readonly Option[]>(
  traits: OptionTraits,
  options: Some,
): Some {
  return options.map((option) => ({ ...traits, ...option })) as unknown as Some;
}
