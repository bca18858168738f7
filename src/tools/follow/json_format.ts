/**
 * JSON documents on their way from AiKv to a Redis. They stay documents if that has a
 * module for them, and AiKv is set to write the module's values; else they become strings.
 */

import type { Server } from "../common/server.ts";
import { count } from "../common/words.ts";
import type { BriefFacts } from "./facts.ts";
import { type Found, loss, note, stop } from "./finding.ts";

const SETTING = "json-export-format";
const MODULE_FORMAT = "redisjson";
export const MODULE_SETTING = `${SETTING} ${MODULE_FORMAT}`;
/** RedisJSON, and Valkey's module, which reads the same values. */
const JSON_MODULE = /^module:name=(ReJSON|json),/gm;

/** Whether `source` is an AiKv that can write documents for the module of `reader`. */
function canKeepDocuments(source: BriefFacts, reader: BriefFacts): boolean {
  return source.settings.has(SETTING) && !reader.info.isAikv &&
    reader.info.lines(JSON_MODULE).length > 0;
}

/** Whether `source` can do so, and is not set to yet. */
export function needsModuleFormat(
  source: BriefFacts,
  reader: BriefFacts,
): boolean {
  return canKeepDocuments(source, reader) &&
    source.settings.get(SETTING) !== MODULE_FORMAT;
}

/** Sets an AiKv to write documents as the module's values. */
export async function useModuleFormat(server: Server): Promise<void> {
  await server.callIdempotent("CONFIG", "SET", SETTING, MODULE_FORMAT);
}

/** Findings about the documents of an old server that is an AiKv, if the new one is not. */
export function checkDocuments(aikv: BriefFacts, redis: BriefFacts): Found {
  if (!aikv.info.isAikv || redis.info.isAikv) return [];
  if (needsModuleFormat(aikv, redis)) {
    return note(
      `AiKv will be set to ${MODULE_SETTING}, so that ${redis.info.product} receives JSON documents in the RedisJSON format.`,
    );
  }
  if (canKeepDocuments(aikv, redis)) return [];
  if (aikv.settings.get(SETTING) === MODULE_FORMAT) {
    return stop(
      `AiKv exports JSON documents for the RedisJSON module, which ${redis.info.product} does not have. ` +
        `Load the module, or run CONFIG SET ${SETTING} aikv on AiKv.`,
    );
  }
  const documents = aikv.info.number("json_documents");
  if (documents === 0 && !aikv.info.isLsm) return [];
  const amount = aikv.info.isLsm
    ? "JSON documents, if any"
    : count(documents, "JSON document");
  return loss(
    `${amount}: converted to strings of JSON text, accessible with GET and SET`,
  );
}
