// The build appends this file to aikv.d.ts, for the signatures that it generates.

import type { Reply } from "./aikv.d.ts";

/** Any argument. An editor suggests the command's own words. */
export type Option<Word extends string> =
  | Word
  // deno-lint-ignore ban-types -- A plain `string` would absorb the words.
  | (string & {})
  | number
  | bigint
  | ArrayBufferView;

/** An object of options that has no others than those of `Known`. */
export type Only<Given, Known> =
  & Given
  & object
  & { readonly [Name in Exclude<keyof Given, keyof Known>]: never };

type Upper<Given> = Given extends string ? Uppercase<Given> : Given;

/** What follows as many values as `Values` has. `false` if there are too few. */
type After<Given, Values> = Values extends [unknown, ...infer Others]
  ? Given extends readonly [unknown, ...infer Rest] ? After<Rest, Others>
  : Given extends readonly [] ? false
  : []
  : Given;

/** False if a word is unknown or lacks a value. What is not a literal passes. */
type IsSpelled<Given, Known> = Given extends
  readonly [infer First, ...infer Rest]
  ? Upper<First> extends infer Word
    ? Word extends keyof Known ? IsSpelled<After<Rest, Known[Word]>, Known>
    : string extends First ? true
    : First extends ArrayBufferView ? true
    : false
  : never
  : Given extends false ? false
  : true;

/** Options in any order, if `Known` has each word, and as many values for it. */
export type Spelled<Given extends readonly unknown[], Known> = false extends
  IsSpelled<Given, Known> ? WordAndValues<Known>
  : Given;

type WordAndValues<Known> = {
  [Word in keyof Known]: Known[Word] extends unknown[] ? [Word, ...Known[Word]]
    : never;
}[keyof Known];

/** Whether every member of a union is `Wanted`, some are, or none is. */
type Share<Union, Wanted> = [Extract<Union, Wanted>] extends [never] ? "none"
  : [Union] extends [Wanted] ? "all"
  : "some";

/** Whether an argument is the word, or an object with that option. Any `string` counts as a value. */
type Says<Given, Word extends string> = string extends Given ? "none"
  : [Given] extends [string] ? Share<Upper<Given>, Word>
  : {
    [Name in Lowercase<Word> & keyof Given]: {
      none: "all";
      some: "some";
      all: "none";
    }[Share<Given[Name], false | undefined>];
  }[Lowercase<Word> & keyof Given];

/** `Yes` if the options have one of these words, `No` if not, and either if their type does not tell. */
export type When<
  Options extends readonly unknown[],
  Word extends string,
  Yes,
  No,
> = { [I in keyof Options]: Says<Options[I], Word> }[number] extends
  infer Answers ? "all" extends Answers ? Yes
  : "some" extends Answers ? Yes | No
  : number extends Options["length"] ? Yes | No
  : No
  : never;

/** The arguments before the first one that is none of these words. */
export type Leading<Options, Word extends string> = Options extends
  readonly [infer First, ...infer Rest]
  ? [Upper<First>] extends [Word] ? [First, ...Leading<Rest, Word>] : []
  : [];

/** The arguments before a word. */
export type Before<Options, Word extends string> = Options extends
  readonly [infer First, ...infer Rest]
  ? [Upper<First>] extends [Word] ? [] : [First, ...Before<Rest, Word>]
  : Options;

/** `Many` if there is a further argument, such as a count, and `One` if not. */
export type ByCount<Options, Many, One> = Options extends readonly [] ? One
  : Options extends readonly [unknown, ...unknown[]] ? Many
  : Many | One;

/** `Matches` for a JSONPath, which begins with `$`, and `One` for an older path or none. */
export type ByPath<Path, Matches, One> = Path extends `$${string}` ? Matches
  : string extends Path ? Matches | One
  : Path extends string | undefined ? One
  : Matches | One;

/** Names and their values in turn. */
export type Properties<Value = string | number> = (string | Value)[];

export type StreamEntry = [id: string, fields: string[]];

/** With `CLAIM`, `XREADGROUP` also says how long an entry was idle, and how often it was delivered. */
export type ClaimedEntry = [
  id: string,
  fields: string[] | null,
  idleMs: number,
  deliveries: number,
];

/** An entry that was deleted after its delivery has no fields. */
export type DeliveredEntry = [id: string, fields: string[] | null];

export type PendingSummary = [
  count: number,
  firstId: string | null,
  lastId: string | null,
  consumers: [name: string, count: string][] | null,
];

export type PendingEntry = [
  id: string,
  consumer: string,
  idleMs: number,
  deliveries: number,
];

/** After the member come its distance, its hash and its coordinates, as far as asked for. */
export type GeoMatch = [
  member: string,
  ...details: (string | number | [longitude: string, latitude: string])[],
];

export type LcsMatch = [
  first: [start: number, end: number],
  second: [start: number, end: number],
  ...length: number[],
];

/** Several aggregators give several values. */
export type Sample = [timestamp: number, value: string, ...more: string[]];

export type Series<Samples> = [
  key: string,
  labels: [name: string, value: string | null][],
  samples: Samples,
];

/** A JSON value as `JSON.RESP` gives it: an array begins with `[`, and an object with `{`. */
export type JsonResp = string | number | null | JsonResp[];

/** The total, and then for each hit its key, whatever else was asked for, and its fields. */
export type SearchReply = [
  total: number,
  ...hits: (string | null | Properties<Reply>)[],
];

export type AggregateReply = [total: number, ...rows: Properties<Reply>[]];

export type CommandInfo = [
  name: string,
  arity: number,
  flags: string[],
  firstKey: number,
  lastKey: number,
  keyStep: number,
  categories: string[],
  tips: string[],
  keySpecs: Properties<Reply[]>[],
  subcommands: CommandInfo[],
];

export type SlowlogEntry = [
  id: number,
  unixTime: number,
  amount: number,
  command: string[],
  address: string,
  clientName: string,
  ...more: (string | number)[],
];
