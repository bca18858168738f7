/** The options that define a series, in the commands that create or alter one. */

import type { Call } from "../../../framework/call.ts";
import { wrongArityOf } from "../../../framework/errors.ts";
import {
  type ArgumentSpec,
  block,
  double,
  integer,
  oneOf,
  string,
  token,
} from "../../../framework/spec.ts";
import { TS_CHUNK_BYTES_MAX, TS_CHUNK_BYTES_MIN } from "../../../core/mod.ts";
import { doubleAt, findWord, integerAt } from "../arguments.ts";
import { INVALID_CHUNK_SIZE, unparsable } from "../errors.ts";
import type { Label } from "../label.ts";
import { POLICIES, type PolicyName, type Settings } from "../settings.ts";

/** The options that a command has given. */
export interface Definition {
  readonly settings: Partial<Settings>;
  readonly isUncompressed: boolean;
  readonly labels: readonly Label[] | undefined;
}

/** Reads the value of an option at an index: the settings that it gives, or an error. */
type SettingParser = (call: Call, index: number) => Partial<Settings> | string;

/** An optional word, followed by one of several. */
export function choice(word: string, choices: readonly string[]): ArgumentSpec {
  const tokens = choices.map((name) => token(name, name.toUpperCase()));
  return oneOf(word.toLowerCase(), tokens, { token: word, optional: true });
}

export const ENCODING_ARGUMENT: ArgumentSpec = choice("ENCODING", [
  "compressed",
  "uncompressed",
]);

export const SETTING_ARGUMENTS: readonly ArgumentSpec[] = [
  integer("retention-period", { token: "RETENTION", optional: true }),
  integer("size", { token: "CHUNK_SIZE", optional: true }),
  choice("DUPLICATE_POLICY", POLICIES),
  block("ignore", [integer("max-time-diff"), double("max-val-diff")], {
    token: "IGNORE",
    optional: true,
  }),
  block("labels", [string("label"), string("value")], {
    token: "LABELS",
    optional: true,
    multiple: true,
  }),
];

/** The duplicate policy at an index, or an error. */
export function parsePolicy(
  call: Call,
  index: number,
): { readonly policy: PolicyName } | string {
  if (index === call.argc) return unparsable("DUPLICATE_POLICY");
  const policy = POLICIES.find((name) => call.argIs(index, name));
  return policy === undefined
    ? "ERR TSDB: Unknown DUPLICATE_POLICY"
    : { policy };
}

const parseRetention: SettingParser = (call, index) => {
  const retentionMs = integerAt(call, index);
  if (retentionMs === undefined) return unparsable("RETENTION");
  return retentionMs < 0n ? "TSDB: Couldn't parse RETENTION" : { retentionMs };
};

const parseChunkSize: SettingParser = (call, index) => {
  const size = integerAt(call, index);
  if (size === undefined) return unparsable("CHUNK_SIZE");
  return size < TS_CHUNK_BYTES_MIN || size > TS_CHUNK_BYTES_MAX ||
      size % 8n !== 0n
    ? `ERR ${INVALID_CHUNK_SIZE}`
    : { chunkSize: Number(size) };
};

const checkEncoding: SettingParser = (call, index) => {
  if (index === call.argc) return wrongArityOf(call.entry);
  return call.argIs(index, "compressed") || call.argIs(index, "uncompressed")
    ? {}
    : "ERR TSDB: unknown ENCODING parameter";
};

const parseIgnore: SettingParser = (call, index) => {
  const ignoreMs = integerAt(call, index);
  const ignoreValue = doubleAt(call, index + 1);
  if (ignoreMs === undefined || ignoreValue === undefined) {
    return unparsable("IGNORE");
  }
  return ignoreMs < 0n || ignoreValue < 0
    ? "ERR TSDB: IGNORE arguments cannot be negative"
    : { ignoreMs, ignoreValue };
};

/** In the order in which Redis reports errors. */
const PARSERS: readonly (readonly [string, SettingParser])[] = [
  ["retention", parseRetention],
  ["chunk_size", parseChunkSize],
  ["encoding", checkEncoding],
  ["duplicate_policy", parsePolicy],
  ["ignore", parseIgnore],
];

/** All pairs of arguments from an index on; undefined if a filter could not name one of them. */
function parseLabels(call: Call, first: number): Label[] | undefined {
  const labels: Label[] = [];
  for (let i = first; i + 1 < call.argc; i += 2) {
    const [name, value] = [call.argText(i), call.argText(i + 1)];
    if (name === "" || value === "" || /[(),]/.test(value)) return undefined;
    labels.push([name, value]);
  }
  return labels;
}

/**
 * The options from an index on, or the error in them. As in Redis, the first occurrence of
 * each word counts, even among the labels, where some clients put `IGNORE`.
 */
export function parseDefinition(
  call: Call,
  first: number,
): Definition | string {
  const labelsIndex = findWord(call, "labels", first);
  const labels = labelsIndex < 0
    ? undefined
    : parseLabels(call, labelsIndex + 1);
  if (labelsIndex >= 0 && labels === undefined) return unparsable("LABELS");
  const settings: Partial<Settings> = {};
  for (const [word, parse] of PARSERS) {
    const index = findWord(call, word, first);
    const parsed = index < 0 ? undefined : parse(call, index + 1);
    if (typeof parsed === "string") return parsed;
    Object.assign(settings, parsed);
  }
  const encoding = findWord(call, "encoding", first);
  const isUncompressed = encoding < 0
    ? findWord(call, "uncompressed", first) >= 0
    : call.argIs(encoding + 1, "uncompressed");
  return { settings, isUncompressed, labels };
}
