/** Search indexes, aliases, synonyms and dictionaries, which any node takes for its whole cluster. */

import { type ByteString, toText } from "../../../base/byte_string.ts";
import type { RespReply } from "../../../base/resp/client.ts";
import {
  byteStringsOf,
  ifRefused,
  refusalText,
  type Server,
} from "../server.ts";

/** A command. */
export type Definition = readonly ByteString[];

/** The commands that recreate an AiKv's definitions; undefined if it has no search. */
export async function definitionsOf(
  server: Server,
): Promise<Definition[] | undefined> {
  const reply = await server.call("FT._DUMP")
    .catch(ifRefused(undefined, /unknown command/));
  return (reply as RespReply[][] | undefined)?.map(byteStringsOf);
}

/**
 * Runs commands in order. Returns the problems with those that the server has refused,
 * unless it had their index or alias already. Rejects if it has not answered.
 */
export async function define(
  server: Server,
  commands: readonly Definition[],
): Promise<string[]> {
  const problems: string[] = [];
  for (const command of commands) {
    const text = await server.call(...command).then(() => "", refusalText);
    if (text === "" || /already exists/.test(text)) continue;
    problems.push(`${command[0]} ${toText(command[1])} failed: ${text}`);
  }
  return problems;
}

/** The command that undoes one of `definitionsOf`. Synonyms go only with their index. */
export function inverseOf([name, subject, ...rest]: Definition): Definition {
  if (name === "FT.DICTADD") return ["FT.DICTDEL", subject, ...rest];
  return name === "FT.ALIASADD"
    ? ["FT._ALIASDELIFX", subject]
    : ["FT._DROPINDEXIFX", subject];
}

function without(
  commands: readonly Definition[],
  others: readonly Definition[],
): Definition[] {
  const known = new Set(others.map((words) => JSON.stringify(words)));
  return commands.filter((words) => !known.has(JSON.stringify(words)));
}

/** `search index "name"` or the like; undefined for a dictionary, whose terms add up. */
function subjectOf([command, name]: Definition): ByteString | undefined {
  if (command === "FT.DICTADD") return undefined;
  return `search ${command === "FT.ALIASADD" ? "alias" : "index"} ${
    JSON.stringify(name)
  }`;
}

/** The indexes and aliases that are present under a wanted name, with another definition. */
export function conflictsOf(
  present: readonly Definition[],
  wanted: readonly Definition[],
): ByteString[] {
  const differing = new Set(without(present, wanted).map(subjectOf));
  return [...new Set(wanted.flatMap((one) => subjectOf(one) ?? []))].filter((
    one,
  ) => differing.has(one));
}

/** Gives an AiKv those definitions that it lacks, except where it has conflicting ones. Returns the problems. */
export async function defineMissing(
  wanted: readonly Definition[],
  server: Server,
): Promise<string[]> {
  if (wanted.length === 0) return [];
  const present = await definitionsOf(server);
  if (present === undefined) return [`${server.name} takes no search indexes`];
  const conflicts = conflictsOf(present, wanted);
  const missing = without(wanted, present).filter((one) =>
    !conflicts.includes(subjectOf(one) ?? "")
  );
  return [
    ...conflicts.map((subject) =>
      `${server.name} has a different ${toText(subject)} already`
    ),
    ...await define(server, missing),
  ];
}

/** Gives an AiKv these definitions and no others. Returns the problems. */
export async function copyDefinitions(
  wanted: readonly Definition[],
  server: Server,
): Promise<string[]> {
  const surplus = without(await definitionsOf(server) ?? [], wanted);
  return [
    ...await define(server, surplus.map(inverseOf)),
    ...await defineMissing(wanted, server),
  ];
}
