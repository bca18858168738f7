/** The reactor, in a process of its own, since binding libc revokes a permission. */

import { strict as assert } from "node:assert";
import { repositoryRoot } from "../../_support/mod.ts";

const PROGRAM = `${repositoryRoot}tests/unit/platform/_with_reactor.ts`;
/** A lost wake-up shows as a process that does not end. */
const LIMIT_MS = 240_000;

Deno.test({
  name: "the reactor serves streams, and shares its thread with the runtime",
  ignore: Deno.build.os !== "linux",
  async fn() {
    const { success, stdout, stderr } = await new Deno.Command(
      Deno.execPath(),
      {
        args: ["run", "--allow-all", "--no-prompt", "--no-check", PROGRAM],
        signal: AbortSignal.timeout(LIMIT_MS),
      },
    ).output();
    const decoder = new TextDecoder();
    const text = decoder.decode(stdout) + decoder.decode(stderr);
    assert.ok(success, text);
    assert.match(text, /^[1-9]\d+ passed$/m);
  },
});
