/** The arity of each command and the places of its keys, which the host fills in from the specs. */
import { frameArgc } from "../resp/frame";

/** Only the host can tell what the command uses. */
export const SHAPE_UNKNOWN: u32 = 0;
export const SHAPE_NO_KEYS: u32 = 1;
/** The keys are at `first`, `first + step`… up to `last`. */
export const SHAPE_RANGE: u32 = 2;
/** The keys follow their number, which is at `first`. */
export const SHAPE_COUNTED: u32 = 3;
/** The keys are the first half of what follows the word STREAMS. */
export const SHAPE_STREAMS: u32 = 4;
/** The argument at `first` is a channel. */
export const SHAPE_CHANNEL: u32 = 5;

/** IDs of commands are below this. */
export const COMMAND_IDS_MAX: u32 = 1024;

/** A row of the table. */
@unmanaged
export class Shape {
  kind: u8;
  first: u8;
  /** Counted from the end if it is negative. */
  last: i8;
  step: u8;
  /** The permissions that any of the keys may need. */
  permissions: u8;
  /** The least number of arguments if it is negative. */
  arity: i8;
}

const ROW_BYTES: u32 = 8;
const rows: u32 = <u32>memory.data(COMMAND_IDS_MAX * ROW_BYTES, 8);

// @ts-ignore: decorator
@inline
export function shapeOf(id: u32): Shape {
  return changetype<Shape>(rows + id * ROW_BYTES);
}

export function shapeSet(id: u32, arity: i32, kind: u32, first: u32, last: i32, step: u32, permissions: u32): void {
  if (id >= COMMAND_IDS_MAX) unreachable();
  const shape = shapeOf(id);
  shape.arity = <i8>arity;
  shape.kind = <u8>kind;
  shape.first = <u8>first;
  shape.last = <i8>last;
  shape.step = <u8>step;
  shape.permissions = <u8>permissions;
}

/** Whether the frame has a number of arguments that the command takes. */
export function hasArity(id: u32): bool {
  const arity = <i32>shapeOf(id).arity;
  return arity > 0 ? <i32>frameArgc == arity : <i32>frameArgc >= -arity;
}
