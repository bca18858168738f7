// deno-lint-ignore-file no-explicit-any
import { strict as assert } from "node:assert";
import type { Argument } from "../../../_support/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";

type Caller = { call(...command: Argument[]): Promise<unknown> };

/** Runs a command whose words are separated by blanks. */
export function run(
  caller: Caller,
  text: string,
  ...more: Argument[]
): Promise<any> {
  return caller.call(...text.split(" "), ...more);
}

export async function refuses(
  caller: Caller,
  text: string,
  error: string | RegExp,
) {
  await assert.rejects(run(caller, text), { message: error }, text);
}

/** The keys that match, sorted. */
export async function keysOf(caller: Caller, index: string, query = "*") {
  const [, ...keys] = await caller.call(
    ...["FT.SEARCH", index, query, "NOCONTENT", "LIMIT", 0, 10_000],
  ) as string[];
  return keys.sort();
}

/** A flat array of names and values as an object. */
export function pairs(reply: any[]): Record<string, any> {
  return Object.fromEntries(
    reply.flatMap((name, at) => at % 2 === 0 ? [[name, reply[at + 1]]] : []),
  );
}

export const infoOf = async (caller: Caller, index: string) =>
  pairs(await run(caller, `FT.INFO ${index}`));

/** A test with one simulated server. */
export function serverTest(
  name: string,
  test: (server: SimulatedServer, world: World) => Promise<void>,
  settings = "",
): void {
  Deno.test(
    name,
    () =>
      simulate(async (world) =>
        await test(await world.start("server", `save ""\n${settings}`), world)
      ),
  );
}
