/**
 * A statement whose arguments are still one string, as the codec writes them. The keys of MGET
 * and MSET travel from the client's frame to the shards' frames without becoming strings of their own.
 */

import { decode, list, skipTexts, text } from "./codec.ts";
import type { Statement } from "./statement.ts";

const texts = list(text);

/** A copy by spreading lacks `args`, so whoever changes a statement takes `plain` first. */
export class PackedStatement implements Statement {
  readonly name: string;
  readonly db: number;
  readonly protocol: 2 | 3;
  readonly flags: number;
  readonly slots: readonly number[] | undefined;
  readonly count: number;
  /** Each argument as `<length>:<bytes>`. */
  readonly packed: string;
  #args: readonly string[] | undefined = undefined;

  constructor(
    { name, db, protocol, flags, slots }: Omit<Statement, "args">,
    count: number,
    packed: string,
  ) {
    this.name = name;
    this.db = db;
    this.protocol = protocol;
    this.flags = flags;
    this.slots = slots;
    this.count = count;
    this.packed = packed;
  }

  get args(): readonly string[] {
    return this.#args ??= decode(texts, `${this.count};${this.packed}`);
  }
}

/** A statement as an ordinary object. */
export function plain(statement: Statement): Statement {
  if (!(statement instanceof PackedStatement)) return statement;
  const { name, args, db, protocol, flags } = statement;
  return { name, args, db, protocol, flags };
}

export function countOf(statement: Statement): number {
  return statement instanceof PackedStatement
    ? statement.count
    : statement.args.length;
}

/** The arguments of a statement, each as `<length>:<bytes>`. */
export function packedOf(statement: Statement): string {
  if (statement instanceof PackedStatement) return statement.packed;
  let packed = "";
  for (const arg of statement.args) packed += text.write(arg);
  return packed;
}

/** One of the first few arguments. */
export function argumentOf(statement: Statement, index: number): string {
  if (!(statement instanceof PackedStatement)) return statement.args[index];
  const cursor = { text: statement.packed, at: 0 };
  skipTexts(cursor, index);
  return text.read(cursor);
}

/** The bytes that are counted for each argument besides its own. */
const ARGUMENT_BYTES = 8;
/** As many of them as the packed form has at least. */
const PACKED_BYTES = 2;

/** The size of a statement, for limits and weights. */
export function bytesOf(statement: Statement): number {
  if (statement instanceof PackedStatement) {
    const { packed, count } = statement;
    return packed.length + count * (ARGUMENT_BYTES - PACKED_BYTES);
  }
  let bytes = 0;
  for (const { length } of statement.args) bytes += length + ARGUMENT_BYTES;
  return bytes;
}
