/** Commands on strings at the limits of memory and of length, and on corrupt values. */

import assert from "node:assert/strict";
import { limitMemory, snapshot, startStrings } from "./_strings.ts";

const KEYS = ["a", "b", "c", "key:1", ""];
const OOM = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";

Deno.test("MSET that runs out of memory changes nothing", async () => {
  const server = await startStrings();
  server.run("MSET", "a", "1", "key:1", "x".repeat(2000));
  const before = snapshot(server, KEYS);
  const long = "y".repeat(1_000_000);
  const args = ["MSET", "a", long, "b", long, "key:1", long, "", "end"];
  // The arguments take memory as well: four times their bytes are not enough.
  limitMemory(server, 4_500_000);
  const { reply, effects, events, dirty } = server.run(...args);
  assert.equal(reply, OOM);
  assert.deepEqual(
    { effects, events, dirty },
    { effects: [], events: [], dirty: 0 },
  );
  assert.deepEqual(snapshot(server, KEYS), before);
  server.server.core.x.memoryLimitPages(65535);
  assert.equal(server.run(...args).reply, "+OK\r\n");
});

Deno.test("commands that run out of memory reply that, and nothing else", async () => {
  const long = "y".repeat(3_000_000);
  for (
    const command of [
      ["SET", "a", long],
      ["SET", "a", long, "GET"],
      ["SET", "a", long, "EX", "10", "GET"],
      ["SETNX", "b", long],
      ["GETSET", "a", long],
      ["GETSET", "b", long],
      ["APPEND", "a", long],
      ["SETRANGE", "a", "0", long],
      ["SETRANGE", "b", "100", long],
      ["SETRANGE", "a", "300000000", "x"],
      ["SETRANGE", "b", "300000000", "x"],
    ]
  ) {
    const server = await startStrings();
    server.run("SET", "a", "old");
    const before = snapshot(server, KEYS);
    limitMemory(server, 3_500_000);
    const { reply, effects, dirty } = server.run(...command);
    assert.equal(reply, OOM, command.join(" ").slice(0, 40));
    assert.deepEqual({ effects, dirty }, { effects: [], dirty: 0 });
    assert.deepEqual(snapshot(server, KEYS), before);
  }
});

Deno.test("a string is refused that is longer than proto-max-bulk-len", async () => {
  const server = await startStrings();
  const refused =
    "-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n";
  // The option itself cannot be set below a megabyte.
  Object.assign(server.server.config.values, { protoMaxBulkLen: 10 });
  assert.equal(server.run("APPEND", "a", "12345678").reply, ":8\r\n");
  assert.equal(server.run("APPEND", "a", "90").reply, ":10\r\n");
  assert.equal(server.run("APPEND", "a", "1").reply, refused);
  assert.equal(server.run("SETRANGE", "a", "9", "12").reply, refused);
  assert.equal(
    server.run("SETRANGE", "b", "9223372036854775807", "1").reply,
    refused,
  );
  server.run(`CONFIG SET proto-max-bulk-len ${Number.MAX_SAFE_INTEGER}`);
  assert.equal(server.run("SETRANGE", "b", "4294967295", "1").reply, OOM);
  assert.equal(server.run("SETRANGE", "a", "4294967290", "1").reply, OOM);
});

Deno.test("bitmap and HyperLogLog commands that run out of memory change nothing", async () => {
  const server = await startStrings();
  const { x } = server.server.core;
  server.run("SETBIT", "a", String(8 * 600_000), "1");
  server.run("PFADD", "c", "x", "y");
  // What is left will do for arguments, but for no dense one, and no bitmap.
  const blocks: number[] = [];
  limitMemory(server, 0);
  for (const bytes of [1_000_000, 524_288, 14_336]) {
    for (;;) {
      const block = x.alloc(bytes);
      if (block === 0) break;
      blocks.push(block);
    }
  }
  const before = snapshot(server, KEYS);
  const many = Array.from({ length: 3000 }, (_, i) => `element:${i}`);
  for (
    const args of [
      ["SETBIT", "a", String(8 * 1_200_000), "1"],
      ["SETBIT", "b", String(8 * 1_200_000), "1"],
      ["BITFIELD", "a", "GET", "u8", "0", "SET", "u8", "#1200000", "1"],
      ["BITOP", "NOT", "b", "a"],
      ["BITOP", "ONE", "b", "a"],
      ["PFADD", "c", ...many],
      ["PFADD", "b", ...many],
      ["PFDEBUG", "TODENSE", "c"],
    ]
  ) {
    const { reply, effects, dirty } = server.run(...args);
    assert.equal(reply, OOM, args.slice(0, 3).join(" "));
    assert.deepEqual({ effects, dirty }, { effects: [], dirty: 0 });
    assert.deepEqual(snapshot(server, KEYS), before);
  }
  for (const block of blocks) x.free(block);
  x.memoryLimitPages(65535);
  assert.equal(server.run("PFADD", "c", ...many).reply, ":1\r\n");
});

Deno.test("a PFADD that meets damage changes nothing", async () => {
  const server = await startStrings();
  const damaged = "HYLL\x01" + "\0".repeat(11) + "\x5f\xff";
  server.run("SET", "a", damaged);
  const many = Array.from({ length: 50 }, (_, i) => `element:${i}`);
  const outcome = server.run("PFADD", "a", ...many);
  assert.equal(
    outcome.reply,
    "-INVALIDOBJ Corrupted HLL object detected\r\n",
  );
  assert.deepEqual([outcome.effects, outcome.dirty], [[], 0]);
  assert.ok(snapshot(server, ["a"]).get("a")!.endsWith(` never ${damaged}`));
});

Deno.test("a long value is copied whole at every distance within a page", async () => {
  const server = await startStrings();
  const value = Array.from({ length: 2500 }, (_, i) => `${i},`).join("");
  // The query stays where it is, so these steps try each kind of distance to it.
  for (let offset = 0; offset < 4096; offset += 29) {
    server.run("SETRANGE", "a", "16383", "x");
    server.run("SETRANGE", "a", `${offset}`, value);
    const last = offset + value.length - 1;
    assert.equal(
      server.run("GETRANGE", "a", `${offset}`, `${last}`).reply,
      `$${value.length}\r\n${value}\r\n`,
    );
  }
});
