/** Data sets, and how they are loaded. */

import { Load, type LoadResult } from "./load.ts";
import type { Command } from "./resp.ts";
import { Generator } from "./generator.ts";
import { Mix } from "./template.ts";
import type { Operation, Variable, Variables } from "./traffic.ts";

/** The limits of one pipeline while loading. */
const PIPELINE_MAX = 256;
const PIPELINE_BYTES = 64 * 1024;
const CONNECTIONS = 3;

/** An operation that is repeated to store data. */
export interface Fill extends Pick<Operation, "send" | "replies" | "mayMiss"> {
  readonly variables: Variables;
  /** It is sent for each combination of these variables; the last changes fastest. */
  readonly each?: readonly string[];
  /** How often it is sent, if not once for each combination. */
  readonly times?: number;
  /** Whether the server must get the operations in order, over one connection. */
  readonly isOrdered?: boolean;
}

/** The steps that create a data set, in order. */
export type Data = readonly (Command | Fill)[];

/** The key of {@linkcode strings}, which is 16 bytes long. */
export const KEY = "key:<key>";

/** The variable of {@linkcode KEY}. */
export function keys(count: number, more: Partial<Variable> = {}): Variables {
  return { key: { count, digits: 12, ...more } };
}

/** Numbered strings. `value` may be followed by options of `SET`. */
export function strings(count: number, value = "<text:32>", first = 0): Fill {
  const variables = keys(count, { first });
  return { send: `SET ${KEY} ${value}`, variables, each: ["key"] };
}

/** Sends a fill at full speed. */
export function fill(port: number, step: Fill): LoadResult {
  const variables = { ...step.variables };
  let repeats = 1;
  for (const name of step.each?.toReversed() ?? []) {
    variables[name] = { ...variables[name], repeats };
    repeats *= variables[name].count;
  }
  const { send, replies, mayMiss } = step;
  const operations = [{ send, replies, mayMiss }];
  const { bytesMax } = new Mix(operations, variables);
  using load = new Load(
    [{ port }],
    { variables, operations },
    {
      connections: step.isOrdered ? 1 : CONNECTIONS,
      pipeline: Math.min(PIPELINE_MAX, Math.ceil(PIPELINE_BYTES / bytesMax)),
    },
  );
  return load.run({ operations: step.times ?? repeats });
}

/** Stores a data set. */
export function loadData(port: number, data: Data): void {
  for (const step of data) {
    if (typeof step === "object" && "send" in step) fill(port, step);
    else {
      using generator = new Generator();
      generator.connect(port, { onReply(): void {} }, [step]);
    }
  }
}
