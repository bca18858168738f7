/** Decompression of gzip values, up to a size that can be shown. */

import { joinBytes } from "../keys/bytes.ts";
import { formatBytes } from "../keys/format.ts";
import { DecodingError, SHOWN_BYTES_MAX } from "./limits.ts";

/** The magic number, and the method "deflate". */
const HEADER = [0x1f, 0x8b, 0x08];
/** Browsers inflate each chunk whole, and it can grow a thousandfold. */
const CHUNK_BYTES = 4096;

export function startsLikeGzip(bytes: Uint8Array): boolean {
  return HEADER.every((byte, at) => bytes[at] === byte);
}

/** Rejects with `DecodingError` if the data is corrupt or expands too far. */
export async function gunzip(bytes: Uint8Array): Promise<Uint8Array> {
  let offset = 0;
  const reader = new ReadableStream<BufferSource>({
    pull(controller): void {
      if (offset >= bytes.length) return controller.close();
      controller.enqueue(bytes.slice(offset, offset += CHUNK_BYTES));
    },
  }).pipeThrough(new DecompressionStream("gzip")).getReader();
  const parts: Uint8Array[] = [];
  for (let length = 0; length <= SHOWN_BYTES_MAX;) {
    const { done, value } = await reader.read().catch(() => {
      throw new DecodingError(
        "The gzip data is corrupt, truncated or followed by other data.",
      );
    });
    if (done) return joinBytes(...parts);
    parts.push(value);
    length += value.length;
  }
  // The rest is of no interest, even if it is corrupt.
  await reader.cancel().catch(() => {});
  throw new DecodingError(
    `The value is not shown: it decompresses to more than ${
      formatBytes(SHOWN_BYTES_MAX)
    }.`,
  );
}
