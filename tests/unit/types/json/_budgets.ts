/** Requests that use up the budget of a command, in steps or in memory. */

import assert from "node:assert/strict";
import { JSON_REPLY_BYTES_MAX } from "../../../../src/base/limits.ts";
import type { PlainValue } from "../../../_support/mod.ts";
import type { TypeServer } from "../_type_server.ts";

const TOO_LONG = "(error) ERR path is too expensive to evaluate";
export const NO_MEMORY =
  "(error) OOM command not allowed when used memory > 'maxmemory'.";

const nested = (levels: number) => "[".repeat(levels) + "]".repeat(levels);
export const list = (element: string, count: number) =>
  `[${new Array(count).fill(element).join(",")}]`;

/** Declares the tests, for the servers that `start` makes and a large array of so many elements. */
export function testBudgets(
  start: typeof TypeServer.start,
  elements: number,
): void {
  Deno.test("a path whose unions or descents multiply ends in an error", async () => {
    const server = await start();
    await server.call("JSON.SET", "j", "$", nested(100));
    for (
      const path of [
        `$${"[0,0]".repeat(25)}`,
        `$${"..*".repeat(60)}`,
        `$[?count(@${"[0,0]".repeat(40)})==1]`,
        `$[?value(@${"..*".repeat(60)}.a)==1]`,
      ]
    ) {
      assert.equal(await server.call("JSON.GET", "j", path), TOO_LONG, path);
    }
    const doubled = `$${"[0,0]".repeat(25)}`;
    assert.equal(await server.call("JSON.DEL", "j", doubled), TOO_LONG);
    assert.equal(await server.call("JSON.GET", "j"), nested(100));
    // One place is enough to know that there are any.
    const many = `$[?@${"[0,0]".repeat(60)}]`;
    assert.equal(
      await server.call("JSON.GET", "j", many),
      nested(100),
    );
  });

  Deno.test("a large value that a path names thousands of times is not replied as often", async () => {
    const server = await start();
    await server.call("JSON.SET", "n", "$", `[${list("1", elements)}]`);
    await server.call(
      "JSON.SET",
      "s",
      "$",
      `["${"x".repeat(10 * elements)}"]`,
    );
    const path = `$[${new Array(5000).fill(0).join(",")}]`;
    const isRefused = (said: PlainValue, command: string) =>
      assert.ok(
        said === TOO_LONG || said === NO_MEMORY,
        `${command}: ${said}`,
      );
    for (const key of ["n", "s"]) {
      for (
        const command of ["GET", "RESP", "DEBUG MEMORY", "STRLEN", "ARRINDEX"]
      ) {
        if (key === "n" && command === "STRLEN") continue;
        if (key === "s" && command === "ARRINDEX") continue;
        const words = `JSON.${command} ${key} ${path}`.split(" ");
        if (command === "ARRINDEX") words.push("7");
        isRefused(await server.call(...words), `${command} ${key}`);
      }
    }
    // Only the fixed limit of a reply stops JSON.MGET.
    const keys = new Array(5000).fill("n");
    if (keys.length * elements > JSON_REPLY_BYTES_MAX) {
      isRefused(await server.call("JSON.MGET", ...keys, "$"), "MGET");
    }
    assert.deepEqual(await server.call("JSON.ARRLEN", "n", "$[0]"), [elements]);
    assert.equal(await server.call("PING"), "PONG");
  });
}
