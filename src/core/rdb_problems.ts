/** Texts for the core's problems with RDB bytes. Redis's test suite matches several of them. */

import {
  keyMetadataText,
  moduleValueText,
  unknownTypeText,
} from "../base/rdb_names.ts";
import {
  PROBLEM_KEY_META,
  PROBLEM_MODULE_VALUE,
  PROBLEM_TYPE,
} from "../../wasm/constants.ts";
import type { Exports } from "../../wasm/exports.d.ts";

/** By the numbers of asm/rdb/problem.ts. */
const TEXTS: readonly string[] = [
  "No problem",
  "Unexpected end of the data",
  "Out of memory",
  "Empty collection",
  "Unknown RDB encoding type",
  "",
  "Invalid LZF compressed string",
  "Unknown RDB string encoding type",
  "Quicklist integrity check failed.",
  "Listpack integrity check failed.",
  "Ziplist integrity check failed.",
  "Zipmap integrity check failed.",
  "List ziplist integrity check failed.",
  "Intset integrity check failed.",
  "Zset ziplist integrity check failed.",
  "Zset listpack integrity check failed.",
  "Hash ziplist integrity check failed.",
  "Hash listpack integrity check failed.",
  "Duplicate set members detected",
  "Duplicate zset fields detected",
  "Zset with NAN score detected",
  "Duplicate hash fields detected",
  "A stream node has an ID of the wrong length",
  "Stream listpack integrity check failed.",
  "Empty listpack inside stream",
  "Listpack re-added with existing key",
  "Stream length inconsistent with rax entries",
  "Duplicated consumer group name",
  "A consumer group has the same pending entry twice",
  "Duplicate stream consumer detected.",
  "A consumer has a pending entry that its group lacks",
  "A pending entry is assigned twice",
  "Stream CG PEL entry without consumer",
  "Invalid length",
  "Invalid expiry of a hash field",
  "Data for a database that is not configured",
  "Duplicated key",
  "The RDB file contains module data, which AiKv cannot load",
  "Set listpack integrity check failed.",
  "JSON integrity check failed.",
  "Unsupported module value: AiKv does not load modules",
  "Unsupported module metadata on a key: AiKv does not load modules",
  "Valkey saved the file during a slot import, so keys are missing: save it again after the import",
  "Array integrity check failed.",
  "Vector set integrity check failed.",
  "Hash template integrity check failed.",
  "Bitmap integrity check failed.",
  "A bitmap of more than 512 MiB, which AiKv cannot hold as a string",
  "Invalid expiry of a set member",
  "Module value integrity check failed.",
  "A large value has duplicate or misordered elements",
];

/** The text for a problem of the core's. */
export function problemText(code: number): string {
  return TEXTS[code] || `Unknown problem ${code}`;
}

/** The text for the problem that the core met last; it names what is not supported. */
export function lastProblemText({ x }: { readonly x: Exports }): string {
  const code = x.rdbProblem();
  const subject = BigInt.asUintN(64, x.rdbProblemSubject());
  if (code === PROBLEM_MODULE_VALUE) return moduleValueText(subject);
  if (code === PROBLEM_KEY_META) return keyMetadataText(subject);
  if (code !== PROBLEM_TYPE) return problemText(code);
  // Valkey's own numbers are 256 more than in the data (asm/rdb/dialect.ts).
  return unknownTypeText(Number(subject & 255n), subject > 255n);
}
