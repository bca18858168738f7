/** IDMPAUTO makes its IDs as Redis does, but data of earlier releases hold other ones. */

import { strict as assert } from "node:assert";
import { TestServer } from "../unit/commands/server_harness.ts";

/** The ID that release acacf855 made of the field `f` with the value `v`. */
const STORED_IID =
  "\x08\xac\x2c\xe4\xfe\x81\x55\x40\x5d\xde\x0f\x1b\x96\x9a\xaa\x22";

Deno.test("an entry that an earlier release added by IDMPAUTO is not added again", async () => {
  const client = (await TestServer.start({ save: "" })).connect();
  const added = await client.send("XADD s * f v");
  await client.send(`XIDMPRECORD s p ${STORED_IID} ${added.split("\r\n")[1]}`);
  assert.equal(await client.send("XADD s IDMPAUTO p * f v"), added);
  assert.notEqual(await client.send("XADD s IDMPAUTO p * f w"), added);
});
