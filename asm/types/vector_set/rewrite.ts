/**
 * Vector sets as commands: as one RESTORE, whose payload has the graph, too. To make it
 * anew from the vectors takes hundreds of times as long.
 */
import { dumpAppend } from "../../rdb/dump";
import { outFailed, putRaw, rdbOutData, rdbOutLength } from "../../rdb/out";
import { bulkInteger, bulkKey, bulkWord, command, LINE_END, writeHeader } from "../../rewrite/out";

/** `$`, a length and the end of the line, at most. */
const HEADER_BYTES: u32 = 16;
const HEADER: u32 = <u32>memory.data(HEADER_BYTES, 16);

export function writeVectorSet(entry: u32): void {
  command(4);
  bulkWord("RESTORE");
  bulkKey(entry);
  bulkInteger(0);
  const start = rdbOutLength();
  dumpAppend(entry);
  const length = rdbOutLength() - start;
  const header = writeHeader(HEADER, 0x24, length);
  // Its length stands in front, but is known only now.
  putRaw(HEADER, header);
  if (outFailed()) return;
  const payload = rdbOutData() + start;
  memory.copy(payload + header, payload, length);
  memory.copy(payload, HEADER, header);
  putRaw(LINE_END, 2);
}
