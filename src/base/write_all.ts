/** Writing to a stream that may take only a part at a time. */

import type { Stream } from "./interfaces.ts";

/** Resolves when the stream has taken all the bytes. */
export async function writeAll(
  stream: Pick<Stream, "write">,
  bytes: Uint8Array,
): Promise<void> {
  for (let sent = 0; sent < bytes.length;) {
    sent += await stream.write(bytes.subarray(sent));
  }
}
