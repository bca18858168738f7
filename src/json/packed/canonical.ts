/** The host's side of asm/types/json/canonical.ts. */

import { pooledBytes } from "../../base/byte_pool.ts";
import { type Core, JSON_PADDING_BYTES } from "../../core/mod.ts";
import { formatNumber, numberOf } from "../number.ts";

/** Short texts share one size of block, so that they do not start a slab of each size. */
const BLOCK_BYTES_MIN = 8192;

/**
 * The canonical form of a JSON text, in bytes of its own; undefined if the parser has to
 * decide. The core's memory may grow.
 */
export function canonicalText(
  core: Core,
  source: () => Uint8Array,
  depthMax: number,
): Uint8Array | undefined {
  const { x } = core;
  const { length } = source();
  const blockBytes = length + 2 * JSON_PADDING_BYTES;
  const block = x.alloc(Math.max(blockBytes, BLOCK_BYTES_MIN));
  if (block === 0) return undefined;
  core.u8.set(source(), (block >>> 0) + JSON_PADDING_BYTES);
  const textBytes = x.jsonCanonicalize(block, length, depthMax);
  const isCanonical = textBytes !== 0 && areNumbersCanonical(core);
  const text = isCanonical ? pooledBytes(textBytes) : undefined;
  text?.set(core.view(block, textBytes));
  x.free(block);
  return text;
}

function areNumbersCanonical(core: Core): boolean {
  const { x } = core;
  for (let i = x.jsonUncheckedCount() - 1; i >= 0; i--) {
    const text = core.text(x.jsonUncheckedPtr(i), x.jsonUncheckedLength(i));
    const value = numberOf(text);
    if (value === undefined || formatNumber(value) !== text) return false;
  }
  return true;
}

/** Gives the same bytes at any time, even if they are a view of the core and its memory grows. */
export function lasting(core: Core, bytes: Uint8Array): () => Uint8Array {
  const { byteOffset, length } = bytes;
  return () => bytes.length === length ? bytes : core.view(byteOffset, length);
}
