/**
 * The series that a query has read, and their form between the nodes of a cluster:
 *
 *   one line of JSON: [[key, labels, sample count, values per sample], …]
 *   for each series:  its timestamps as i64, and then its values as f64, little-endian
 */

import { strict as assert } from "node:assert";
import { concatenated, fromBytes, toBytes } from "../../../base/byte_string.ts";
import { ClientError } from "../../../base/client_error.ts";
import { sorted, type Work } from "../../../base/work.ts";
import type { Services } from "../../../framework/services.ts";
import type { Samples } from "../samples.ts";
import type { Label } from "../label.ts";
import { byKey } from "./finder.ts";
import { COLLECTED_BYTES_MAX } from "./limits.ts";

/** A series with the samples that a query selects. */
export interface SeriesResult {
  readonly key: string;
  readonly labels: readonly Label[];
  readonly samples: Samples;
}

type Heading = [
  key: string,
  labels: readonly Label[],
  count: number,
  width: number,
];

const NUMBER_BYTES = 8;
const NEW_LINE = 10;

export const NO_SAMPLES: Samples = {
  timestamps: new BigInt64Array(0),
  values: new Float64Array(0),
  width: 1,
};

/** Throws `ClientError` if a query may not hold so many bytes, or all queries `sharedBytes`. */
export function checkCollected(
  services: Services,
  bytes: number,
  sharedBytes = bytes,
): void {
  const spareBytes = services.transient.queryBytesMax;
  if (bytes <= COLLECTED_BYTES_MAX && sharedBytes <= spareBytes) return;
  const problem = bytes > COLLECTED_BYTES_MAX
    ? `the query reads more than ${COLLECTED_BYTES_MAX >> 20} MB`
    : `queries read more than the ${
      Math.floor(spareBytes / 2 ** 20)
    } MB that maxmemory leaves them`;
  throw new ClientError(
    `ERR TSDB: ${problem}; narrow the range or filter, or use AGGREGATION`,
  );
}

function bytesOf(numbers: BigInt64Array | Float64Array): Uint8Array {
  return new Uint8Array(numbers.buffer, numbers.byteOffset, numbers.byteLength);
}

/** One shard's reply. */
export function encodeResults(results: readonly SeriesResult[]): Uint8Array {
  const headings = results.map((
    { key, labels, samples },
  ): Heading => [key, labels, samples.timestamps.length, samples.width]);
  const pieces: Uint8Array[] = [toBytes(`${JSON.stringify(headings)}\n`)];
  for (const { samples: { timestamps, values } } of results) {
    if (timestamps.length > 0) {
      pieces.push(bytesOf(timestamps), bytesOf(values));
    }
  }
  return concatenated(pieces);
}

function decodeResults(reply: Uint8Array): SeriesResult[] {
  const lineEnd = reply.indexOf(NEW_LINE);
  const headings: Heading[] = JSON.parse(fromBytes(reply.subarray(0, lineEnd)));
  // A copy, because the numbers must be aligned.
  const { buffer } = reply.slice(lineEnd + 1);
  let offset = 0;
  const results = headings.map(([key, labels, count, width]) => {
    const timestamps = new BigInt64Array(buffer, offset, count);
    const values = new Float64Array(
      buffer,
      offset + count * NUMBER_BYTES,
      count * width,
    );
    offset += timestamps.byteLength + values.byteLength;
    return { key, labels, samples: { timestamps, values, width } };
  });
  assert.equal(
    offset,
    buffer.byteLength,
    "a shard's samples do not match their headings",
  );
  return results;
}

/** The results of all shards, ordered by key. Throws `ClientError`. */
export function* mergeResults(
  services: Services,
  replies: readonly Uint8Array[],
): Work<SeriesResult[]> {
  checkCollected(
    services,
    replies.reduce((sum, { length }) => sum + length, 0),
  );
  const all = yield* sorted(replies.flatMap(decodeResults), byKey);
  // A key that MIGRATE moves during the query can be in two replies.
  return all.filter(({ key }, at) => at === 0 || key !== all[at - 1].key);
}
