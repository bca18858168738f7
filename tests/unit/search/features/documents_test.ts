import { strict as assert } from "node:assert";
import { keysOf, refuses, run, serverTest } from "../catalog/_server.ts";

serverTest("FT.ADD writes a hash under its conditions", async (server) => {
  await run(server, "FT.CREATE i SCHEMA t TEXT n NUMERIC");
  await run(server, "SET text x");
  assert.equal(await run(server, "FT.ADD i k 1 FIELDS t one n 1"), "OK");
  await refuses(server, "FT.ADD i k 1 FIELDS t two", /DOCUMENT_EXISTS/);
  await refuses(
    server,
    "FT.ADD i new 1 NOCREATE FIELDS t two",
    /DOC_NOT_FOUND/,
  );
  await refuses(
    server,
    "FT.ADD i text 1 REPLACE FIELDS t two",
    /Invalid Redis key/,
  );
  await refuses(server, "FT.ADD i new 2 FIELDS t two", /between 0 and 1/);
  await refuses(server, "FT.ADD i new 1 FIELDS t", /FIELD VALUE pairs/);
  assert.equal(
    await run(server, "FT.ADD i k 1 REPLACE IF @n>1 FIELDS t two"),
    "NOADD",
  );
  assert.equal(
    await run(server, "FT.ADD i k 1 REPLACE IF @n==1 FIELDS t two"),
    "OK",
  );
  assert.deepEqual(await run(server, "FT.MGET i k new"), [["t", "two"], null]);
  assert.equal(await run(server, "FT.DEL i k"), 1);
  assert.deepEqual(await keysOf(server, "i"), []);
});

serverTest(
  "the score and payload of FT.ADD become options of the index, also in the log",
  async (server) => {
    await run(server, "FT.CREATE i SCHEMA t TEXT");
    await run(server, "FT.ADD i a 0.5 PAYLOAD secret FIELDS t word");
    await run(server, "FT.ADD i b 0.25 FIELDS t word");
    const query = "FT.SEARCH i word WITHSCORES WITHPAYLOADS SCORER DOCSCORE";
    const reply = [2, "a", "0.5", "secret", ["t", "word"], "b", "0.25", null, [
      "t",
      "word",
    ]];
    assert.deepEqual(await run(server, query), reply);
    server.kill();
    await server.start();
    assert.deepEqual(await run(server, query), reply);
  },
  "appendonly yes\nappendfsync always\n",
);

serverTest("FT.ADD and FT.GET need access to their key", async (server) => {
  await run(server, "FT.CREATE i SCHEMA t TEXT");
  await run(server, "ACL SETUSER u on nopass +@all ~own:*");
  const client = await server.connect();
  await run(client, "AUTH u any");
  assert.equal(await run(client, "FT.ADD i own:1 1 FIELDS t x"), "OK");
  for (const text of ["FT.ADD i k 1 FIELDS t x", "FT.GET i k", "FT.DEL i k"]) {
    await refuses(client, text, /^NOPERM/);
  }
  // A score would change the definition, which other users rely on.
  await refuses(client, "FT.ADD i own:2 0.5 FIELDS t x", /^NOPERM/);
});

serverTest(
  "a query is no use of its hits for LRU and LFU",
  async (server, world) => {
    const query = async () => {
      assert.equal((await run(server, "FT.SEARCH i word"))[0], 1);
      await run(server, "FT.AGGREGATE i word LOAD *");
    };
    await run(server, "FT.CREATE i SCHEMA t TEXT");
    await run(server, "HSET k t word");
    await world.run(3000);
    await query();
    assert(await run(server, "OBJECT IDLETIME k") >= 2);
    await run(
      server,
      "CONFIG SET maxmemory-policy allkeys-lfu lfu-log-factor 0",
    );
    const before = await run(server, "OBJECT FREQ k");
    await query();
    assert.equal(await run(server, "OBJECT FREQ k"), before);
  },
);
