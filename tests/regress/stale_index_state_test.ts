/** A saved index must be rebuilt if the rules by which it was filled have changed. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { gunzipSync } from "node:zlib";
import { keysOf, serverTest } from "../unit/search/catalog/_server.ts";

/**
 * The gzipped RDB file that release dc183fd2 saved after:
 *
 *   FT.CREATE filter PREFIX 1 h FILTER "@a==1 || @b==1" SCHEMA b TAG
 *   FT.CREATE path ON JSON SCHEMA $t AS t TAG
 *   FT.CREATE stems PREFIX 1 h LANGUAGE romanian SCHEMA t TEXT
 *   HSET h b 1 t lucrați
 *   JSON.SET j $ '{"t":"x"}'
 *   FT.CREATE other PREFIX 1 h SKIPINITIALSCAN SCHEMA b TAG
 */
const RDB = `
H4sIAAAAAAACA8WUzW7TQBDHd50UGksuvfbmrnqAyil2P9IEqVKt1i2GklaJgUpODnayJa6SBtlb
VIlWohfECwBCCAlxBfEC3Dj1BXgGXgBxCFLLeNeBpk1LbkTy7uzs3+P9zc6kZC3bZV039E4mpPUg
yj6h4VB+Kj+ld2Th8AMWSbnZzlCNBS0qG/OF/Jyhz+TmO8O7Ea1nW7Q1VMjpoBj22ltZ34so1jsj
EfXCWiNb85jXbD8yP08auiJPFBR5xZlaKlmmY8Eyp8hbQZPRUNgbJWvF3gTbUGRDTA2xs2KvOVYp
ds0q8qK3sGCo+/vqog+GEJSXblv3TPGOD9OMIjvmqiJPFs5/FUI89lgceVqR14vCc6fMrdOhYHeC
idksi9DsdOh+RHOKHDHaii4FyivymllcvW+uWmIVtlveTuDtnGdh4nSOten0h4EPtlnjHxk0QFW+
a2/YRduxzbXyklm8PG3H6JeEjtEoboyNIYTS6NCXMD5k0ovmbi30jt4GmZNneDvzlDByi+yRg85I
249oCNWTjZjH6PI4vIaR+Ek8BEIfXAJHVYOdOt1TK0RcfYWo1w11K6DNenSDaMSd1gzNdSvkD2WF
aH/FYApIbhp8bPBR1Ag3eyuEuwQpN30+AmeFVKtVoumaSxqkqrmz1SqccgOecdfVNVK8aRIxwmbv
Ohail/v+d5xwXoEHQqqGHq8y3ItxNwfPe8nj8huQW0jBWC/yKa7Ts0ATjE9mmU+sD14MMMcP/WBg
uo8He8f96a7FXkkCE4piu3vN73oZeRsMCJloL77bbrvwRbdbzqYhAYdW6X+x7wdG/1n68q2LfjVG
h5gJ+2bsTqcwSqUk3MBgoLSMUC1g9OgNo1IKpTEeBU+3UaQU5h4oh0TU1YAnESUaCP2qN4m8tQdM
YqK9OIln/gH+d1ucPPyx/fXTa+/kN6R+g6aEBgAA`;

serverTest(
  "an upgrade rebuilds the indexes whose rules have changed",
  async (server) => {
    server.kill();
    server.files.put(
      "dump.rdb",
      new Uint8Array(gunzipSync(Buffer.from(RDB, "base64"))),
    );
    await server.start();
    assert.deepEqual(await keysOf(server, "filter"), ["h"]);
    assert.deepEqual(await keysOf(server, "path", "@t:{x}"), ["j"]);
    assert.deepEqual(await keysOf(server, "stems", "lucrează"), ["h"]);
    // A rebuild brings in the key that was skipped.
    assert.deepEqual(await keysOf(server, "other"), ["h"]);
  },
);
