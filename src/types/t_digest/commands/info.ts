/** `TDIGEST.MIN`, `TDIGEST.MAX` and `TDIGEST.INFO`: what a digest knows exactly. */

import type { Call } from "../../../framework/call.ts";
import { type CommandSpec, key } from "../../../framework/spec.ts";
import { needDigest, READING, sizeOf } from "./_digests.ts";

const DESCRIBING = {
  ...READING,
  complexity: "O(1)",
  arity: 2,
  arguments: [key("key")],
} as const;

/** `TDIGEST.MIN` */
export const tdigestMin: CommandSpec = {
  ...DESCRIBING,
  name: "tdigest.min",
  summary: "Reports a t-digest's lowest observation.",
  handler: (call) => {
    const entry = needDigest(call);
    if (entry !== undefined) call.reply.double(call.x.tDigestMin(entry));
  },
};

/** `TDIGEST.MAX` */
export const tdigestMax: CommandSpec = {
  ...DESCRIBING,
  name: "tdigest.max",
  summary: "Reports a t-digest's highest observation.",
  handler: (call) => {
    const entry = needDigest(call);
    if (entry !== undefined) call.reply.double(call.x.tDigestMax(entry));
  },
};

/** `TDIGEST.INFO` */
export const tdigestInfo: CommandSpec = {
  ...DESCRIBING,
  name: "tdigest.info",
  summary: "Reports a t-digest's compression, centroids and weight.",
  handler: infoHandler,
};

function infoHandler(call: Call): void {
  const { reply, x } = call;
  const entry = needDigest(call);
  if (entry === undefined) return;
  const compression = x.tDigestCompression(entry);
  const fields = Object.entries({
    "Compression": compression,
    "Capacity": x.tDigestCapacity(compression),
    "Merged nodes": x.tDigestMergedCount(entry),
    "Unmerged nodes": x.tDigestCount(entry) - x.tDigestMergedCount(entry),
    "Merged weight": x.tDigestMergedWeight(entry),
    "Unmerged weight": x.tDigestWeight(entry) - x.tDigestMergedWeight(entry),
    "Observations": x.tDigestWeight(entry),
    "Total compressions": x.tDigestCompressions(entry),
    "Memory usage": sizeOf(call, compression),
  });
  reply.map(fields.length);
  for (const [name, value] of fields) {
    reply.simple(name);
    reply.integer(value);
  }
}
