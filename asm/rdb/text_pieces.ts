/** Reading a string of RDB piece by piece, so that neither it nor its compressed form has to be in memory. */
import { lzfContinue } from "../base/lzf";
import { allocBuffer, free } from "../base/memory";
import {
  inputLeft,
  inputPause,
  inputResume,
  readByte,
  readLength,
  readRaw,
  readString,
  textLength,
  textSet,
} from "./input";
import { STRING_LZF } from "./layout";
import { problem, PROBLEM_LZF, PROBLEM_MEMORY, problemNote, problemReset } from "./problem";
const PIECE_BYTES: u32 = 64 * 1024;
/** How far back LZF refers, and the most that one of its instructions writes. */
const LZF_HISTORY_BYTES: u32 = 8192;
const LZF_RUN_MAX: u32 = 264;

/** A string that is being read. */
@unmanaged
export class TextPieces {
  /** Its bytes that are still to come. */
  unread: u64;
  /** Of a compressed string: its unread input, and a block that ends with the latest output. */
  packedUnread: u64;
  history: u32;
  historyBytes: u32;
  /** Whether it is encoded as an integer, which is one piece. */
  isInteger: bool;
}

/** Reads what stands before the bytes of a string, and returns their number. */
export function textOpen(text: TextPieces): u64 {
  const place = inputPause();
  const first = readByte();
  const isCompressed = first == (0xc0 | STRING_LZF);
  if (!isCompressed) inputResume(place);
  text.isInteger = first >= 0xc0 && !isCompressed;
  text.packedUnread = isCompressed ? readLength() : 0;
  text.historyBytes = 0;
  if (text.isInteger) {
    readString();
    inputResume(place);
  }
  const length = text.isInteger ? <u64>textLength : readLength();
  if (isCompressed && (length == 0 || length / LZF_RUN_MAX >= text.packedUnread)) problemNote(PROBLEM_LZF);
  return text.unread = problem == 0 ? length : 0;
}

/** Notes PROBLEM_SHORT unless the input has all of a string that was just opened. */
export function textExpectWhole(text: TextPieces): void {
  const place = inputPause();
  if (!text.isInteger) readRaw(text.packedUnread != 0 ? text.packedUnread : text.unread);
  inputResume(place);
}

/** Decompresses the next complete instructions of LZF. */
function readCompressed(text: TextPieces): void {
  const room = LZF_HISTORY_BYTES + PIECE_BYTES + LZF_RUN_MAX;
  if (text.history == 0) text.history = allocBuffer(room);
  const history = text.history;
  if (history == 0) return problemNote(PROBLEM_MEMORY);
  const place = inputPause();
  let packed: u32 = 0;
  for (let bytes: u32 = 0; bytes < PIECE_BYTES && <u64>packed < text.packedUnread;) {
    const control = readByte();
    const kind = control >> 5;
    const operandBytes: u32 = kind == 0 ? control + 1 : kind == 7 ? 2 : 1;
    const operands = readRaw(operandBytes);
    if (problem != 0) break;
    bytes += kind == 0 ? control + 1 : kind + 2 + (kind == 7 ? <u32>load<u8>(operands) : 0);
    packed += 1 + operandBytes;
  }
  if (packed == 0) return;
  problemReset();
  inputResume(place);
  const start = readRaw(packed);
  if (problem != 0) return;
  const kept = min<u32>(text.historyBytes, LZF_HISTORY_BYTES);
  memory.copy(history, history + text.historyBytes - kept, kept);
  text.historyBytes = lzfContinue(start, packed, history, room, kept);
  const length = <u64>text.historyBytes - <u64>kept;
  if (
    text.historyBytes == 0 || <u64>packed > text.packedUnread || length > text.unread ||
    (<u64>packed == text.packedUnread) != (length == text.unread)
  ) return problemNote(PROBLEM_LZF);
  text.packedUnread -= <u64>packed;
  textSet(history + kept, <u32>length);
}

/** Reads the next piece into `textPtr` and `textLength`; false if there is a problem. After PROBLEM_SHORT it can be tried again. */
export function textNext(text: TextPieces): bool {
  if (text.isInteger) readString();
  else if (text.packedUnread != 0) readCompressed(text);
  else {
    const length = <u32>min<u64>(text.unread, min<u32>(PIECE_BYTES, max<u32>(inputLeft(), 1)));
    textSet(readRaw(length), length);
  }
  if (problem == 0) text.unread -= <u64>textLength;
  return problem == 0;
}

/** Frees what reading took. */
export function textClose(text: TextPieces): void {
  free(text.history);
  text.history = 0;
  text.unread = 0;
}
