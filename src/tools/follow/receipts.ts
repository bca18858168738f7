/** Lets the new side of a cutover continue the archives of the old one (docs/internals/formats/backup.md). */

import type { RespReply } from "../../base/resp/client.ts";
import {
  byteStringsOf,
  ignoreServerError,
  type Server,
} from "../common/server.ts";

/** The last one may be of a backup that has failed. */
const RECEIPTS_PASSED = 4;

/** Does nothing unless both are an AiKv with receipts. `aikv-backup` then says what to do. */
export async function passReceipts(from: Server, to: Server): Promise<void> {
  try {
    if (!(await from.info()).isAikv) return;
    const [, , , lines] = await from.callIdempotent(
      "ARCHIVE",
      "LINEAGE",
      "",
      "0",
      "",
    ) as readonly RespReply[][];
    for (const [archive, ...receipts] of lines.map(byteStringsOf)) {
      for (const receipt of receipts.slice(-RECEIPTS_PASSED)) {
        await to.callIdempotent("ARCHIVE", "RECEIPT", archive, receipt, "*");
      }
    }
  } catch (error) {
    ignoreServerError(error);
  }
}
