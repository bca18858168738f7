import { strict as assert } from "node:assert";
import {
  encodeCommand,
  scaled,
  startServer,
  toPlain,
} from "../_support/mod.ts";

Deno.test("many clients get their own replies while these wait for the append-only file", async () => {
  await using server = await startServer({
    options: ["--appendonly", "yes", "--save", ""],
  });
  const clients = await Promise.all(
    Array.from({ length: 40 }, () => server.connect({ timeoutMs: 60_000 })),
  );
  await Promise.all(clients.map(async (client, id) => {
    for (let round = 0; round < scaled(50); round++) {
      const name = `${id}:${round}`;
      // Short turns and long ones, kernels and handlers, more than one at a time.
      const filler = "x".repeat((id + round) % 3 === 0 ? 3000 : 3);
      const commands = [
        ["SET", name, filler],
        ["APPEND", name, name],
        ["SETRANGE", name, 0, "y"],
        ["GETRANGE", name, -name.length, -1],
        ["ECHO", name],
      ];
      // In pieces: some of it arrives while the first reply waits.
      for (const command of commands) {
        await client.write(encodeCommand(command));
      }
      const length = filler.length + name.length;
      for (const expected of ["OK", length, length, name, name]) {
        const { value } = await client.readReply();
        assert.deepEqual(toPlain(value), expected);
      }
    }
  }));
  for (const client of clients) client.close();
});
