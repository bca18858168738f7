/** The scores that a user got showed how many forbidden keys had a word. */

import { strict as assert } from "node:assert";
import { infoOf, run, serverTest } from "../unit/search/catalog/_server.ts";

/** More documents have `common` than are counted without an estimate. */
const FILL = `for n = 1, ARGV[2] do
  redis.call('HSET', ARGV[1] .. n, 't', n % 7 == 0 and 'rare common' or 'common')
  redis.call('HSET', ARGV[3] .. n, 't', 'rare common words')
end`;

async function userWith(server, name, pattern) {
  await run(server, `ACL SETUSER ${name} reset on nopass +@all ~${pattern}`);
  const user = await server.connect();
  await run(user, `AUTH ${name} x`);
  return user;
}

const search = (client, index) =>
  run(client, `FT.SEARCH ${index} rare|common WITHSCORES EXPLAINSCORE`);

serverTest(
  "a user gets the scores of an index that has only the user's keys",
  async (server) => {
    await run(server, "FT.CREATE all PREFIX 1 doc: SCHEMA t TEXT");
    await run(server, "FT.CREATE own PREFIX 1 doc:a: SCHEMA t TEXT");
    await server.call("EVAL", FILL, 0, "doc:a:", 3000, "doc:b:");
    const user = await userWith(server, "u", "doc:a:*");
    assert.deepEqual(await search(user, "all"), await search(server, "own"));
    for (
      const write of [
        "HSET doc:a:7 t x",
        "HSET doc:a:new t rare",
        "DEL doc:a:14",
      ]
    ) {
      await run(server, write);
      assert.deepEqual(await search(user, "all"), await search(server, "own"));
    }
    assert.equal((await infoOf(user, "all")).num_docs, 3000);
    await run(server, "ACL SETUSER u ~doc:b:*");
    assert.equal((await infoOf(user, "all")).num_docs, 6000);
  },
);

serverTest(
  "more users than a segment has cached subsets for each find their own keys",
  async (server) => {
    await run(server, "FT.CREATE i PREFIX 1 doc: SCHEMA t TEXT");
    const users = [];
    for (let n = 0; n < 40; n++) {
      await run(server, `HSET doc:${n}:x t word`);
      users.push(await userWith(server, `u${n}`, `doc:${n}:*`));
    }
    for (const [n, user] of [...users.entries(), ...users.entries()]) {
      const reply = await run(user, "FT.SEARCH i word NOCONTENT");
      assert.deepEqual(reply, [1, `doc:${n}:x`]);
    }
  },
);
