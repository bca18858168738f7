/** `TS.QUERYLABELS`: the distinct label names, or values of one label, of the matching series. */

import { fromBytes } from "../../../base/byte_string.ts";
import { ClientError, withClientErrors } from "../../../base/client_error.ts";
import { sorted, type Work } from "../../../base/work.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  oneOf,
  string,
  token,
} from "../../../framework/spec.ts";
import { readInSlices } from "../../../server/clients/sliced_read.ts";
import { type Matcher, parseFilter } from "./filter.ts";
import { labelsOf } from "../settings.ts";
import { byBytes } from "./finder.ts";
import { replyTextSet } from "./replies.ts";
import { textsOf } from "./query.ts";
import { checkCollected } from "./results.ts";
import { findSeries, readableKeys } from "./visibility.ts";
import { LabelIndexes } from "./node/label_indexes.ts";

const NAME = "ts.querylabels";
const SHARD_NAME = "ts._labels";

/** Bytes that a name or value counts towards the limit of a query, besides its length. */
const TEXT_BYTES = 64;

/** `TS.QUERYLABELS` */
export const tsQuerylabels: CommandSpec = {
  name: NAME,
  summary:
    "Lists the label names, or one label's values, of the matching series.",
  since: "8.10.0",
  group: "timeseries",
  complexity: "O(N log N) for N matching series",
  arity: -2,
  flags: ["readonly"],
  traits: { scope: "cluster" },
  arguments: [
    oneOf("subtype", [
      token("labels", "LABELS"),
      string("label", { token: "VALUES" }),
    ]),
    string("filter", { token: "FILTER", multiple: true, optional: true }),
  ],
  handler: withClientErrors(queryHandler),
};

/** `TS._LABELS scope argument…` */
export const tsShardLabels: CommandSpec = {
  ...tsQuerylabels,
  name: SHARD_NAME,
  summary: "An internal command that runs one shard's part of TS.QUERYLABELS.",
  arity: -3,
  docFlags: ["syscmd"],
  arguments: [string("scope"), ...tsQuerylabels.arguments!],
  partOf: () => [NAME],
  handler: withClientErrors(shardHandler),
};

interface LabelQuery {
  /** The label whose values are asked for; undefined asks for names. */
  readonly label: string | undefined;
  /** Empty for all series. */
  readonly filter: readonly Matcher[];
}

/** The arguments from `first` on. Throws `ClientError`. */
function parseLabelQuery(call: Call, first: number): LabelQuery {
  const isValues = call.argIs(first, "values");
  if (!isValues && !call.argIs(first, "labels")) {
    throw new ClientError(
      "ERR TSDB: unknown subtype, must be one of LABELS|VALUES",
    );
  }
  const filterAt = first + (isValues ? 2 : 1);
  if (filterAt > call.argc) {
    throw new ClientError(
      `ERR wrong number of arguments for '${NAME}' command`,
    );
  }
  const label = isValues ? call.argText(first + 1) : undefined;
  if (filterAt === call.argc) return { label, filter: [] };
  if (!call.argIs(filterAt, "filter")) {
    throw new ClientError("ERR TSDB: unknown argument, expected FILTER");
  }
  if (filterAt + 1 === call.argc) {
    throw new ClientError("ERR TSDB: FILTER given with no filter expressions");
  }
  return { label, filter: parseFilter(textsOf(call, filterAt + 1, call.argc)) };
}

/** Passes this node's names or values to `onFound`. Series that the user may not read are left out. */
function findTexts(
  call: Call,
  { filter, label }: LabelQuery,
  scope: string | undefined,
  onFound: (call: Call, texts: Set<string>) => Work<void> | void,
): void {
  const indexes = call.services.get(LabelIndexes);
  indexes.find(call, filter, scope, function* (call, found) {
    const isReadable = readableKeys(call, NAME);
    const texts = new Set<string>();
    let bytes = 0;
    for (const { key } of found) {
      yield;
      const entry = isReadable?.(key) === false
        ? 0
        : findSeries(call, key, "peek");
      if (entry === 0) continue;
      for (const [name, value] of labelsOf(call.core, entry)) {
        const text = label === undefined
          ? name
          : name === label
          ? value
          : undefined;
        if (text === undefined || texts.has(text)) continue;
        checkCollected(call.services, bytes += TEXT_BYTES + text.length);
        texts.add(text);
      }
    }
    yield* onFound(call, texts) ?? [];
  });
}

function* replyTexts(call: Call, texts: ReadonlySet<string>): Work<void> {
  yield* replyTextSet(call, yield* sorted([...texts], byBytes), (text) => text);
}

function queryHandler(call: Call): void {
  const { shards } = call.services.get(LabelIndexes);
  const query = parseLabelQuery(call, 1);
  if (!shards?.areNeeded) {
    return findTexts(call, query, undefined, replyTexts);
  }
  shards.gather(
    call,
    SHARD_NAME,
    textsOf(call, 1, call.argc),
    (call, replies) => {
      const texts = replies.flatMap((reply): string[] =>
        JSON.parse(fromBytes(reply))
      );
      checkCollected(
        call.services,
        texts.reduce((sum, { length }) => sum + TEXT_BYTES + length, 0),
      );
      readInSlices(call, (later) => replyTexts(later, new Set(texts)));
    },
  );
}

function shardHandler(call: Call): void {
  if (call.services.cluster === undefined) {
    throw new ClientError("ERR TS._LABELS is for the nodes of a cluster");
  }
  findTexts(
    call,
    parseLabelQuery(call, 2),
    call.argText(1),
    ({ reply }, texts) => reply.text(JSON.stringify([...texts])),
  );
}
