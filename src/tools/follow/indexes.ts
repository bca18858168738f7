/** Whether the search indexes of the old side have reached the new one. */

import { toText } from "../../base/byte_string.ts";
import { definitionsOf } from "../common/cluster/definitions.ts";
import {
  byteStringsOf,
  ifRefused,
  type Server,
  ServerError,
} from "../common/server.ts";
import type { ServerFacts } from "./facts.ts";
import { modulesOf } from "./modules.ts";
import type { MovingOptions } from "./options.ts";
import type { Move } from "./parts.ts";

/** The option that lets an AiKv load a snapshot without the indexes that it does not support. */
export const SKIP_OPTION = "rdb-skip-unsupported-module-data";

/** An index that has just been created needs a moment to arrive. */
const TRIES_MAX = 10;
const RETRY_MS = 500;
/** The other kinds of definitions, by their commands, and the commands that show whether a Redis has one. */
const PROBES: Readonly<Record<string, [noun: string, probe: string]>> = {
  "FT.ALIASADD": ["the alias", "FT.INFO"],
  "FT.DICTADD": ["the dictionary", "FT.DICTDUMP"],
  "FT.SYNUPDATE": ["the synonyms of", "FT.SYNDUMP"],
};

/** Whether the operator has accepted the loss of module data that the new server would refuse. */
export function needsSkipOption(
  from: ServerFacts,
  to: ServerFacts,
  options: MovingOptions,
): boolean {
  return !from.info.isAikv && modulesOf(from.info).length > 0 &&
    to.settings.get(SKIP_OPTION) === "no" &&
    (options.waived.has("indexes") || options.waived.has("modules"));
}

/**
 * Compares the indexes of two sides that are in sync. Resolves to the reason not to switch,
 * if there is one and it is not waived. A Redis is sent no indexes, so they must be created there.
 */
export async function compareIndexes(
  { from, to, options, screen, sleep }: Move<Server>,
): Promise<string | undefined> {
  const info = await from.info();
  const hasSearch = info.isAikv || modulesOf(info).includes("search");
  if (!hasSearch) return undefined;
  let problem: string;
  try {
    let missing = await missingIndexes(from, to);
    for (let tries = 1; missing.length > 0 && tries < TRIES_MAX; tries++) {
      await sleep(RETRY_MS);
      const later = await missingIndexes(from, to);
      missing = missing.filter((name) => later.includes(name));
    }
    if (missing.length === 0) return undefined;
    problem = `Search indexes missing on ${to.name}: ${
      toText(missing.join(", "))
    }.`;
  } catch (error) {
    if (!(error instanceof ServerError) || error.isAbsence) throw error;
    problem = `The search indexes cannot be compared: ${error.message}.`;
    // The definitions of an AiKv need no translation, so this alone is no reason to stop.
    if (info.isAikv && (await to.info()).isAikv) {
      return void screen.line(problem);
    }
  }
  if (options.waived.has("indexes")) {
    return void screen.line(`${problem} (waived)`);
  }
  return `${problem} To switch anyway and create them afterwards, add --waive indexes.`;
}

async function missingIndexes(from: Server, to: Server): Promise<string[]> {
  const wanted = await indexesOf(from);
  const present = new Set(wanted.length === 0 ? [] : await indexesOf(to));
  const missing = new Set(wanted.filter((name) => !present.has(name)));
  if (!(await from.info()).isAikv || (await to.info()).isAikv) {
    return [...missing];
  }
  const definitions = await from.retry(() => definitionsOf(from)) ?? [];
  for (const [command, name] of definitions) {
    if (!(command in PROBES)) continue;
    const [noun, probe] = PROBES[command];
    const reply = await to.callIdempotent(probe, name).catch(ifRefused([]));
    if (Array.isArray(reply) && reply.length === 0) {
      missing.add(`${noun} ${name}`);
    }
  }
  return [...missing];
}

async function indexesOf(server: Server): Promise<readonly string[]> {
  return await server.hasCommand("FT._LIST")
    ? byteStringsOf(await server.callIdempotent("FT._LIST"))
    : [];
}
