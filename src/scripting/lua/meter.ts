/**
 * How far the running script may go until somebody looks after it: in steps,
 * after which the server is asked whether it may go on, and in bytes, after
 * which V8's heap is looked at. V8 ends the process when its heap is full, so
 * whatever may need much asks before it is made.
 *
 * One thing for all states: one script runs at a time, and the heap is one.
 */

import { latin1FromBytes } from "../../base/latin1.ts";

/** As rarely as a small integer allows. */
export const NEVER = 2 ** 30 - 1;
/** Bytes after which the heap is looked at however much room there was. */
const LOOK_BYTES = 8 * 1024 * 1024;
/** Shorter strings are no more than an instruction may need. */
const LONG_TEXT = 512;
/** Node.js keeps a longer string outside V8's heap, where the gauge would not see it. */
const HEAP_TEXT_MAX = 1_000_000;
/** Characters that are read as fast as a word of code is run. */
const BYTES_A_STEP = 16;

export const meter = {
  /** A step is a word of code: backward jumps cost what they go back, calls the length of the function. */
  steps: NEVER,
  bytes: LOOK_BYTES,
};

/** Tells how much more scripts may put into V8's heap; collects garbage if that is less than wanted. */
export type HeapGauge = (wantedBytes: number) => number;

let roomBytes: HeapGauge = () => Infinity;

export function setHeapGauge(gauge: HeapGauge): void {
  roomBytes = gauge;
}

/** There is no room in V8's heap. Ends the script: what it holds is not free before. */
export class HeapFull extends Error {
  constructor() {
    super("not enough memory");
  }
}

/** Counts work that is not done by instructions; the next jump or call asks if it was much. */
export function spend(steps: number): void {
  meter.steps -= steps;
}

/**
 * Announces an allocation. It may be an estimate from above: if there is room,
 * a wrong one costs no more than a look.
 * @throws HeapFull
 */
export function allocate(bytes: number): void {
  if ((meter.bytes -= bytes) < 0) look(bytes);
}

/**
 * Announces that a string is to be read. V8 joins strings by reference, and
 * copies them when their characters are first needed.
 */
export function announceText(text: string): void {
  const { length } = text;
  if (length < LONG_TEXT) return;
  allocate(length);
  spend(length / BYTES_A_STEP | 0);
}

/** A string of some bytes, which is announced first. */
export function meteredText(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): string {
  allocate(end - start);
  let text = "";
  for (; end - start > HEAP_TEXT_MAX; start += HEAP_TEXT_MAX) {
    text += latin1FromBytes(bytes, start, start + HEAP_TEXT_MAX);
  }
  return text + latin1FromBytes(bytes, start, end);
}

/** `===` of two strings. */
export function isSameText(left: string, right: string): boolean {
  if (left.length !== right.length) return false;
  if (left.length >= LONG_TEXT) {
    announceText(left);
    announceText(right);
  }
  return left === right;
}

function look(bytes: number): void {
  const room = roomBytes(bytes) - bytes;
  if (room < 0) throw new HeapFull();
  meter.bytes = Math.min(room, LOOK_BYTES);
}
