/** A value as one RESTORE command, for types that other commands cannot recreate, or only slowly. */
import { dumpAppend } from "../rdb/dump";
import { outFailed, putRaw, rdbOutData, rdbOutLength } from "../rdb/out";
import {
  bulkInteger,
  bulkKey,
  bulkWord,
  command,
  LINE_END,
  writeHeader,
} from "./out";

/** `$`, a length and the end of the line, at most. */
const HEADER_BYTES: u32 = 16;
const HEADER: u32 = <u32>memory.data(HEADER_BYTES, 16);

/** Writes an entry as one RESTORE. */
export function writeRestore(entry: u32): void {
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
