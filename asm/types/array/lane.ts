/** Kernels of the fast lane that read arrays. They call the functions that the handlers call. */
import { ELEMENTS_MAX, findToRead, KEY_ABSENT, KEY_OTHER } from "../../commands/lane_common";
import { addReadingKernel } from "../../commands/kernels";
import { frameArgc } from "../../resp/frame";
import { replyInteger } from "../../resp/reply";
import { arrayIndexesAreValid } from "./commands/indexes";
import { arrayValues } from "./commands/info";
import {
  arrayGetManyReply,
  arrayGetReply,
  arrayLengthReply,
  arrayNextReply,
  arrayRangeReply,
  arraySpan,
} from "./commands/reply";
import { TYPE_ARRAY } from "./tag";

/** Replies about the array at the key, or about 0 if there is none. All other arguments must be indexes. */
function read(reply: (entry: u32) => void): bool {
  if (!arrayIndexesAreValid(2, 1)) return false;
  const entry = findToRead(TYPE_ARRAY);
  if (entry == KEY_OTHER) return false;
  reply(entry);
  return true;
}

function replyCount(entry: u32): void {
  replyInteger(entry == KEY_ABSENT ? 0 : <i64>arrayValues(entry));
}

function laneArgetrange(): bool {
  return frameArgc == 4 && arraySpan(2, 3) <= <f64>ELEMENTS_MAX &&
    read((entry: u32): void => arrayRangeReply(entry, 2, 3));
}

export function addArrayKernels(): void {
  addReadingKernel("argetrange", laneArgetrange);
  addReadingKernel("arget", (): bool => frameArgc == 3 && read((entry: u32): void => arrayGetReply(entry, 2)));
  addReadingKernel(
    "armget",
    (): bool => frameArgc >= 3 && frameArgc <= ELEMENTS_MAX && read((entry: u32): void => arrayGetManyReply(entry, 2)),
  );
  addReadingKernel("arcount", (): bool => frameArgc == 2 && read(replyCount));
  addReadingKernel("arlen", (): bool => frameArgc == 2 && read(arrayLengthReply));
  addReadingKernel("arnext", (): bool => frameArgc == 2 && read((entry: u32): void => arrayNextReply(entry, true)));
}
