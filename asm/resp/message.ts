/** Messages of publish/subscribe: encoded once, and copied to each receiver's output. */
import {
  outputAppend,
  outputClear,
  outputFlags,
  outputLength,
  outputSelect,
} from "./output";
import { replyBulk, replyProto, replyPush, replySetProtocol } from "./reply";

/**
 * Makes a message all that `output` holds, and selects that. `pattern` is 0 if there is
 * none. Returns the length of the encoding; 0 when memory runs out.
 */
export function messageEncode(
  output: u32,
  protocol: u32,
  word: u32,
  wordLength: u32,
  pattern: u32,
  patternLength: u32,
  channel: u32,
  channelLength: u32,
  message: u32,
  messageLength: u32,
): u32 {
  const outerProtocol = replyProto;
  outputClear(output);
  outputSelect(output);
  replySetProtocol(protocol);
  replyPush(pattern == 0 ? 3 : 4);
  replyBulk(word, wordLength);
  if (pattern != 0) replyBulk(pattern, patternLength);
  replyBulk(channel, channelLength);
  replyBulk(message, messageLength);
  replySetProtocol(outerProtocol);
  return outputFlags(output) == 0 ? outputLength(output) : 0;
}

/** Selects an output and appends an encoded message to it. */
export function messageAppend(output: u32, ptr: u32, length: u32): void {
  outputSelect(output);
  outputAppend(ptr, length);
}
