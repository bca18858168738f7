/** A replica that asks for a diskless full sync and discards the snapshot. */

import { encodeCommand } from "./_client.ts";
import type { Target } from "./_string_load.ts";

const MARK_BYTES = 40;
const HEADER = /\$EOF:(.{40})\r\n/;
const HEADER_BYTES_MAX = 4096;

const decoder = new TextDecoder("latin1");

/**
 * Reads a full sync to its end mark and disconnects; returns the bytes received.
 * @throws {Error} if the master refuses, does not stream, or disconnects first
 */
export async function discardFullSync(master: Target): Promise<number> {
  using link = await master.connect();
  await link.call("REPLCONF", "capa", "eof", "capa", "psync2");
  await link.write(encodeCommand("PSYNC", "?", -1));
  let bytes = 0;
  const read = async (): Promise<Uint8Array> => {
    const chunk = await link.readChunk();
    if (chunk === null) throw new Error("the master ended the full sync");
    bytes += chunk.length;
    return chunk;
  };
  let text = "";
  let header: RegExpExecArray | null = null;
  while (header === null) {
    if (text.startsWith("-") || text.length > HEADER_BYTES_MAX) {
      throw new Error(`no diskless full sync: ${text.slice(0, 100)}`);
    }
    text += decoder.decode(await read());
    header = HEADER.exec(text);
  }
  // The master sends nothing after the mark until the replica acknowledges.
  let tail = text.slice(header.index + header[0].length);
  while (!tail.endsWith(header[1])) {
    const chunk = await read();
    tail = tail.slice(-MARK_BYTES) +
      decoder.decode(chunk.subarray(-MARK_BYTES));
  }
  return bytes;
}
