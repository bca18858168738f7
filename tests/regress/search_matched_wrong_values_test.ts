/** Documents matched by values that they did not have. */

import { strict as assert } from "node:assert";
import {
  infoOf,
  keysOf,
  run,
  serverTest,
} from "../unit/search/catalog/_server.ts";

serverTest(
  "one word does not stand for two words of a phrase",
  async (server) => {
    await run(server, "FT.CREATE i SCHEMA t TEXT");
    const texts = {
      once: "bye now",
      twice: "bye bye now",
      apart: "bye x now bye",
    };
    // Full blocks of postings are compared in place.
    for (let n = 0; n < 150; n++) await run(server, `HSET k${n} t bye`);
    for (const [key, text] of Object.entries(texts)) {
      await run(
        server,
        `HSET ${key} t`,
        text,
      );
    }
    for (const query of ['"bye bye"', '"bye bye now"']) {
      assert.deepEqual(await keysOf(server, "i", query), ["twice"], query);
    }
  },
);

serverTest(
  "an integer that a component cannot hold is an indexing failure",
  async (server) => {
    await run(
      server,
      "FT.CREATE i ON JSON SCHEMA $.v AS v VECTOR FLAT 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2",
    );
    await run(server, 'JSON.SET fits $ {"v":[-128,127]}');
    await run(server, 'JSON.SET wraps $ {"v":[0,128]}');
    assert.deepEqual(await keysOf(server, "i"), ["fits"]);
    assert.equal((await infoOf(server, "i")).hash_indexing_failures, 1);
  },
);
