/** `restore --users` gave users other rules than they had, and exited with 0. */

import { strict as assert } from "node:assert";
import { toBytes, toText } from "../../src/base/byte_string.ts";
import { seal, unseal } from "../../src/tools/backup/archive/envelope.ts";
import {
  BackupMachine,
  synchronousWasm,
} from "../_support/simulation/backup_tool.ts";
import { simulate } from "../_support/simulation/mod.ts";

Deno.test("a user that 0.6.0 archived without some of its bytes is reported and left out", async () => {
  using _ = synchronousWasm();
  await simulate(async (world) => {
    const [from, to] = [await world.start("from"), await world.start("to")];
    const machine = new BackupMachine(world);
    const finish = async (command, ...options) => {
      const run = machine.start(command, "--archive", "/archive", ...options);
      await world.until("it has ended", () => run.exitCode !== undefined);
      return run;
    };
    await from.call("ACL", "SETUSER", "java", toBytes("~\xac\xed*"));
    await from.call("ACL", "SETUSER", "città", "~é*");
    await finish("snapshot", "--from", from.host);
    const path = [...machine.files.contents.keys()].find((one) =>
      one.includes("/users/")
    );
    const name = path.slice(path.indexOf("users/"));
    const bytes = machine.files.readFile(path);
    assert.equal(bytes[7], 3, "0.6.0 must refuse this object");
    const lines = await from.call("ACL", "LIST");
    const header = { users: lines.map(toText) };
    assert.match(header.users.join(), /\ufffd/);
    machine.files.put(
      path,
      await seal(name, { ...unseal(name, bytes), header }, false),
    );

    const { exitCode, output } = await finish(
      "restore",
      "--to",
      to.host,
      "--users",
    );
    assert.equal(exitCode, 4, output);
    assert.match(output, /Not restored:\n +The ACL user "java"/);
    assert.deepEqual(await to.call("ACL", "LIST"), lines.slice(0, 2));
  });
});

Deno.test("a first argument cannot hold what would be read back as another rule", async () => {
  await simulate(async (world) => {
    const server = await world.start("server");
    await assert.rejects(
      server.call("ACL", "SETUSER", "app", "+select|0 +@all"),
      /Syntax error/,
    );
  });
});
