/**
 * Long tests, whose files belong in the full tier. The environment variable
 * `AIKV_TEST_PART` (`K/N`) selects a part of them; without it all run.
 */

import { keySlot } from "../../src/base/key_slot.ts";

/** Whether the test of this name is run, by a part such as `2/3`. */
export function isInPart(name: string, part: string): boolean {
  const match = /^(\d+)\/(\d+)$/.exec(part);
  const [index, count] = match === null ? [0, 0] : match.slice(1).map(Number);
  if (index < 1 || index > count) throw new RangeError(`no such part: ${part}`);
  return keySlot(new TextEncoder().encode(name)) % count === index - 1;
}

/** `Deno.test` for a test that takes long; see the top of the file. */
export function test(name: string, run: () => void | Promise<void>): void {
  const isRun = isInPart(name, Deno.env.get("AIKV_TEST_PART") ?? "1/1");
  Deno.test({
    name: isRun ? name : `${name} (ignored: another run's turn)`,
    ignore: !isRun,
    fn: run,
  });
}
