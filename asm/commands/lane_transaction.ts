/**
 * Transactions in the fast lane. Client libraries send MULTI, the commands and EXEC in one
 * write. If no command could be refused, they run straight from the input, without a queue.
 */
import { argLength, argPtr, frameArgc, frameSetCount, frameStore } from "../resp/frame";
import { parse, parseConsumed, parserReset } from "../resp/parser";
import { replyArray, replyOk, replyQueued } from "../resp/reply";
import { addReadingKernel, kernelAt, kernelCount, Keys } from "./kernels";
import { ELEMENTS_MAX, hasMemory } from "./lane_common";
import { isOpen } from "./lane_gate";
import { foundKernel, nameFind } from "./names";
import { hasArity } from "./shapes";

/** The numbers of two kernels that decline every command: the lane's loop does their work. */
export let multiKernel: u32 = 0;
export let execKernel: u32 = 0;

function decline(): bool {
  return false;
}

export function addTransactionKernels(): void {
  addReadingKernel("multi", decline, Keys.None);
  multiKernel = kernelCount();
  addReadingKernel("exec", decline, Keys.None);
  execKernel = kernelCount();
}

/** The number of commands before EXEC; -1 unless all are complete, and have kernels that are open. */
function countCommands(state: u32, input: u32, left: u32): i32 {
  for (let count: u32 = 0; count <= ELEMENTS_MAX; count++) {
    if (left == 0 || load<u8>(input) != 0x2a || parse(state, input, left) <= 0) break;
    const id = nameFind();
    const kernel = foundKernel;
    if (id < 0 || kernel == 0 || kernel == multiKernel || !hasArity(id) || !isOpen(kernelAt(kernel))) break;
    if (kernel == execKernel) return count;
    input += parseConsumed();
    left -= parseConsumed();
  }
  parserReset(state);
  return -1;
}

/**
 * Begins the transaction whose MULTI is in the frame and whose commands are at `input`, with all
 * replies up to the header of EXEC's. If it cannot, nothing has changed.
 */
export function beginTransaction(state: u32, input: u32, left: u32): bool {
  if (frameArgc != 1 || !isOpen(kernelAt(multiKernel)) || !hasMemory()) return false;
  const name = argPtr(0);
  const nameLength = argLength(0);
  const count = countCommands(state, input, left);
  if (count < 0) {
    frameStore(0, name, nameLength);
    frameSetCount(1);
    return false;
  }
  replyOk();
  for (let i = 0; i < count; i++) replyQueued();
  replyArray(count);
  return true;
}
