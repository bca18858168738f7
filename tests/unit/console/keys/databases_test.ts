import { strict as assert } from "node:assert";
import {
  databaseAfter,
  flushWarning,
} from "../../../../console/command_line/flush.ts";
import { readLine } from "../../../../console/command_line/prompt.ts";
import {
  databaseChoices,
  keyCountTitle,
} from "../../../../console/keys/databases.ts";
import {
  databaseOfAddress,
  fromAddress,
  toAddress,
} from "../../../../console/keys/selection.ts";
import { parseInfo } from "../../../../console/overview/info.ts";

const INFO = parseInfo("db0:keys=1,expires=0\r\ndb900:keys=1200,expires=0");

Deno.test("the selector offers the first databases, those with keys, and the selected one", () => {
  const labels = (...args) =>
    databaseChoices(INFO, ...args).map(({ label }) => label);
  assert.deepEqual(labels("server", 40, 2), [
    ...["Database 0 (1 key)", "Database 1", "Database 40"],
    "Database 900 (1,200 keys)",
  ]);
  assert.equal(labels("server", 0, 2 ** 31 - 1).length, 257);
  assert.equal(labels("cluster", 0)[0], "Database 0 (1 on this node)");
});

Deno.test("the overview's key count says what it covers", () => {
  assert.equal(keyCountTitle(parseInfo("db0:keys=1")), "Keys");
  assert.equal(keyCountTitle(INFO), "Keys, all databases");
  assert.equal(
    keyCountTitle(parseInfo("cluster_enabled:1")),
    "Keys on this node",
  );
});

Deno.test("an address names database and key; without a database the key is in 0", () => {
  const selection = { kind: "key", name: new Uint8Array([47, 0, 255]) };
  assert.equal(databaseOfAddress(toAddress(12, selection)), 12);
  assert.deepEqual(fromAddress(toAddress(12, selection)), selection);
  assert.equal(databaseOfAddress(toAddress(3)), 3);
  assert.equal(fromAddress(toAddress(3)), undefined);
  assert.equal(databaseOfAddress("#/keys/key/a"), 0);
  assert.equal(fromAddress("#/keys/key/a").kind, "key");
  assert.equal(databaseOfAddress("#/keys"), undefined);
  assert.equal(databaseOfAddress("#/keys/db/3x"), undefined);
});

Deno.test("FLUSHDB and FLUSHALL need a confirmation however they are typed", () => {
  const warning = (line, ...rest) => flushWarning(readLine(line), ...rest);
  assert.match(warning(' "flush\\x64b" async', 3, "server"), /database 3\./);
  assert.match(warning("FlushAll", 3, "cluster"), /all databases in the whole/);
  assert.match(warning("flushdb", undefined, "node"), /selected .* this node/);
  assert.equal(warning("GET flushdb", 0, "server"), undefined);
});

Deno.test("the command line follows the database of its connection", () => {
  const after = (line, type, value) =>
    databaseAfter(2, readLine(line), { type, value });
  assert.equal(after("select 5", "+", "OK"), 5);
  assert.equal(after("select 99", "-", "ERR DB index is out of range"), 2);
  assert.equal(after("select 5", "+", "QUEUED"), undefined);
  assert.equal(after("reset", "+", "RESET"), 0);
  assert.equal(after("set a 5", "+", "OK"), 2);
});
