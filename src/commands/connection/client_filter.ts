/** Choosing among clients: the filters of CLIENT LIST and CLIENT KILL, each of which must match. */

import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import * as errors from "../../framework/errors.ts";
import {
  type ArgumentSpec,
  integer,
  oneOf,
  string,
  token,
} from "../../framework/spec.ts";
import { clientTypeOf, flagsOf } from "../../framework/client_info.ts";

type Test = (client: Client) => boolean;

/** Reads a filter's value; what is wrong with it, if anything, is told as an error text. */
type Reader = (call: Call, index: number, isNegated: boolean) => Test | string;

/** Letters of `flags=` in either project's CLIENT LIST. */
const KNOWN_FLAGS = /^[ABEIMNOPRSTUbcdeirtux]*$/;

/** Filters that also exist as NOT-…, which excludes those who match. */
const NEGATABLE: Readonly<Record<string, Reader>> = {
  type(call, index) {
    const name = call.argPrinted(index);
    const type = clientTypeOf(name);
    if (type === undefined) return `ERR Unknown client type '${name}'`;
    return (client) => client.type === type;
  },
  user(call, index) {
    const user = call.services.access.users.get(call.argText(index));
    if (user === undefined) {
      return `ERR No such user '${call.argPrinted(index)}'`;
    }
    return (client) => client.user === user;
  },
  addr: sameText((client) => client.address),
  laddr: sameText((client) => client.localAddress),
  ip: sameText((client) => client.isUnixSocket ? "" : ipOf(client.address)),
  name: sameText((client) => client.name),
  "lib-name": sameText((client) => client.libraryName),
  "lib-ver": sameText((client) => client.libraryVersion),
  flags(call, index, isNegated) {
    const flags = call.argPrinted(index);
    if (!KNOWN_FLAGS.test(flags)) {
      return unknownLetters("flags", flags, isNegated);
    }
    return (client) => includesAll(flagsOf(client), flags);
  },
  capa(call, index, isNegated) {
    const letters = call.argPrinted(index);
    if (!/^r*$/.test(letters)) {
      return unknownLetters("capa", letters, isNegated);
    }
    return (client) => includesAll(client.capabilities, letters);
  },
  db(call, index, isNegated) {
    const name = isNegated ? "NOT-DB" : "DB";
    const db = call.argInteger(index);
    if (db === undefined) {
      return `ERR ${name} is not an integer or out of range`;
    }
    const last = call.services.keyspace.databases - 1;
    if (db < 0n || db > last) {
      return `ERR ${name} number should be between 0 and ${last}`;
    }
    return (client) => client.db === Number(db);
  },
};

const OTHERS: Readonly<Record<string, Reader>> = {
  maxage: atLeast("maxage", (client, nowMs) => client.ageSeconds(nowMs)),
  idle: atLeast("idle", (client, nowMs) => client.idleSeconds(nowMs)),
  skipme(call, index) {
    const { client } = call;
    if (call.argIs(index, "yes")) return (other) => other !== client;
    return call.argIs(index, "no") ? () => true : errors.SYNTAX;
  },
};

/** A client without the text, such as a name, never matches. */
function sameText(textOf: (client: Client) => string): Reader {
  return (call, index) => {
    const wanted = call.argPrinted(index);
    return (client) => wanted !== "" && textOf(client) === wanted;
  };
}

function atLeast(
  name: string,
  secondsOf: (client: Client, nowMs: number) => number,
): Reader {
  return (call, index) => {
    const seconds = call.argInteger(index);
    if (seconds === undefined) {
      return `ERR ${name} is not an integer or out of range`;
    }
    if (seconds <= 0n) return `ERR ${name} should be greater than 0`;
    const { nowMs } = call;
    return (client) => secondsOf(client, nowMs) >= seconds;
  };
}

function includesAll(text: string, letters: string): boolean {
  return [...letters].every((letter) => text.includes(letter));
}

function unknownLetters(
  name: string,
  letters: string,
  isNegated: boolean,
): string {
  const filter = isNegated ? `NOT-${name.toUpperCase()}` : "provided";
  return `ERR Unknown ${name} found in the ${filter} filter: ${letters}`;
}

/** Of `ip:port` or `[ip6]:port`. */
function ipOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":")).replace(/^\[|\]$/g, "");
}

/** The clients that match. */
export type ChosenClients = Iterable<Client>;

/** The conditions of `CLIENT LIST` or `CLIENT KILL`, all of which a client must meet. */
class Filter {
  /** The last one of a kind counts. */
  readonly tests = new Map<string, Test>();
  /**
   * In the order given, as CLIENT LIST shows them; undefined: all. Each once, as in
   * Valkey: a million times the same one would be a reply of half a gigabyte.
   */
  ids: Set<number> | undefined = undefined;
  readonly otherIds = new Set<number>();

  *choose(call: Call): ChosenClients {
    const { clients } = call.services;
    const tests = [...this.tests.values()];
    const candidates = this.ids === undefined
      ? clients.all()
      : Array.from(this.ids, (id) => clients.get(id));
    for (const client of candidates) {
      if (
        client !== undefined && !this.otherIds.has(client.id) &&
        tests.every((test) => test(client))
      ) yield client;
    }
  }
}

/**
 * The clients that the filters from the third argument on choose; undefined after an
 * error reply.
 *
 * @param isKill clients that CLIENT KILL is to end: not the caller, unless it says so
 */
export function chooseClients(
  call: Call,
  isKill: boolean,
): ChosenClients | undefined {
  const filter = new Filter();
  if (isKill) filter.tests.set("skipme", (client) => client !== call.client);
  for (let i = 2; i < call.argc;) {
    const next = readFilter(call, i, filter, isKill);
    if (typeof next === "string") return call.refuse(next);
    i = next;
  }
  return filter.choose(call);
}

/** Takes the filter at `index`; returns where the next one is, or what is wrong. */
function readFilter(
  call: Call,
  index: number,
  filter: Filter,
  isKill: boolean,
): number | string {
  const word = call.argWord(index);
  if (index + 1 === call.argc) return errors.SYNTAX;
  const isNegated = word.startsWith("not-");
  const name = isNegated ? word.slice(4) : word;
  if (name === "id") return readIds(call, index + 1, filter, isNegated, isKill);
  const reader = readerOf(word);
  if (reader === undefined) return errors.SYNTAX;
  const test = reader(call, index + 1, isNegated);
  if (typeof test === "string") return test;
  filter.tests.set(word, isNegated ? (client) => !test(client) : test);
  return index + 2;
}

function readerOf(word: string): Reader | undefined {
  const find = (readers: Readonly<Record<string, Reader>>, name: string) =>
    Object.hasOwn(readers, name) ? readers[name] : undefined;
  return word.startsWith("not-")
    ? find(NEGATABLE, word.slice(4))
    : find(NEGATABLE, word) ?? find(OTHERS, word);
}

/** Takes ids up to the next filter. What is no id is an error, told as Redis tells it. */
function readIds(
  call: Call,
  start: number,
  filter: Filter,
  isNegated: boolean,
  isKill: boolean,
): number | string {
  const ids = isNegated ? filter.otherIds : filter.ids ??= new Set();
  let i = start;
  for (; i < call.argc; i++) {
    const id = call.argInteger(i);
    const isOther = i > start && id === undefined;
    const isFilter = isFilterName(call.argWord(i)) && i + 1 < call.argc;
    if (isOther && (isKill || isFilter)) break;
    if (isKill && (id === undefined || id < 1n)) {
      return "ERR client-id should be greater than 0";
    }
    if (id === undefined) return "ERR Invalid client ID";
    ids.add(Number(id));
  }
  return i;
}

function isFilterName(word: string): boolean {
  return word === "id" || word === "not-id" || readerOf(word) !== undefined;
}

const SINCE_9 = { since: "9.0.0", optional: true } as const;

/** An argument for a filter that Valkey 9.0 has added. */
function newer(name: string, isNumber = false): ArgumentSpec {
  const options = { token: name.toUpperCase(), ...SINCE_9 };
  return isNumber ? integer(name, options) : string(name, options);
}

/** The filters that both commands have since Valkey 9.0. */
export const NEWER_FILTERS: readonly ArgumentSpec[] = [
  newer("name"),
  newer("idle", true),
  newer("flags"),
  newer("lib-name"),
  newer("lib-ver"),
  newer("db", true),
  newer("capa"),
  newer("ip"),
  oneOf("not-client-type", [
    token("normal", "NORMAL"),
    token("master", "MASTER"),
    token("primary", "PRIMARY"),
    token("slave", "SLAVE"),
    token("replica", "REPLICA"),
    token("pubsub", "PUBSUB"),
  ], { token: "NOT-TYPE", ...SINCE_9 }),
  integer("not-client-id", { token: "NOT-ID", multiple: true, ...SINCE_9 }),
  string("not-username", { token: "NOT-USER", ...SINCE_9 }),
  string("not-addr", {
    displayText: "ip:port",
    token: "NOT-ADDR",
    ...SINCE_9,
  }),
  string("not-laddr", {
    displayText: "ip:port",
    token: "NOT-LADDR",
    ...SINCE_9,
  }),
  newer("not-name"),
  newer("not-flags"),
  newer("not-lib-name"),
  newer("not-lib-ver"),
  newer("not-db", true),
  newer("not-capa"),
  newer("not-ip"),
];

/** Their line in the history of both. */
export const NEWER_FILTERS_HISTORY = [
  "9.0.0",
  "Filters by name, idle time, flags, library, database, capability and IP, and negates with `NOT-`.",
] as const;
