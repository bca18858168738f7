/** Runs tests of scripts both in the interpreter and compiled. */

import { TestServer } from "./server_harness.ts";

/** The values of `lua-compile` that select each tier from a script's first run. */
export const LUA_TIERS = ["no", "always"] as const;

/** Defines a test for each tier. `start` is `TestServer.start` with that tier selected. */
export function scriptTest(
  name: string,
  run: (start: typeof TestServer.start) => Promise<void>,
): void {
  for (const mode of LUA_TIERS) {
    Deno.test(`${name} (lua-compile ${mode})`, () =>
      run((options, ...rest) =>
        TestServer.start({ "lua-compile": mode, ...options }, ...rest)
      ));
  }
}
