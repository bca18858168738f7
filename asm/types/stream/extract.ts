/** Extracts a long stream as commands, some nodes at a time (rdb/extract_pieces.ts). */
import { rewritePiece } from "../../rdb/extract_pieces";
import { addToStream, piecesUnread } from "../../rdb/load_pieces";
import { problem, PROBLEM_MEMORY, problemNote } from "../../rdb/problem";
import { STREAM_FIGURES_BYTES, STREAM_LENGTH } from "./layout";
import { streamFreeSome } from "./mod";
import { areEntriesWritten } from "./rewrite";
import { streamNew } from "./stream";
import { ENCODING_STREAM } from "./tag";

/** The length and last ID of the earlier pieces, against which the next is validated. */
const figures: u32 = <u32>memory.data(STREAM_FIGURES_BYTES, 8);

/** Writes the commands for the piece that was read last. Only the last piece has more than entries. */
export function extractStreamPiece(isFirst: bool): void {
  if (isFirst) memory.fill(figures, 0, STREAM_FIGURES_BYTES);
  const stream = streamNew();
  if (stream == 0) return problemNote(PROBLEM_MEMORY);
  memory.copy(stream + STREAM_LENGTH, figures, STREAM_FIGURES_BYTES);
  addToStream(stream);
  memory.copy(figures, stream + STREAM_LENGTH, STREAM_FIGURES_BYTES);
  if (problem == 0) rewritePiece(ENCODING_STREAM, stream, (): bool => piecesUnread != 0 && areEntriesWritten());
  streamFreeSome(0, stream, u32.MAX_VALUE);
}
