/** Search dropped a leading U+FEFF, and took U+FFFD and invalid bytes for each other. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { gunzipSync } from "node:zlib";
import {
  isWithinDistance,
  matchesPattern,
} from "../../src/search/text/patterns.ts";
import { keysOf, run, serverTest } from "../unit/search/catalog/_server.ts";

const B = "\ufeff";
const bytesOf = (text) => Buffer.from(text, "latin1");

serverTest(
  "a tag with U+FEFF is another tag, but a word ignores it",
  async (server) => {
    await run(server, "FT.CREATE i SCHEMA g TAG t TEXT");
    await run(server, `HSET marked g ${B}Red t ${B}Hello`);
    await run(server, "HSET plain g Red t other");
    assert.deepEqual(await keysOf(server, "i", "@g:{red}"), ["plain"]);
    assert.deepEqual(await keysOf(server, "i", `@g:{${B}red}`), ["marked"]);
    assert.deepEqual(await keysOf(server, "i", "hello"), ["marked"]);
  },
);

serverTest(
  "the case of a letter is ignored whatever bytes follow it",
  async (server) => {
    await run(server, "FT.CREATE i SCHEMA g TAG t TEXT PHONETIC dm:en");
    const values = {
      a: "École\ufffd",
      b: bytesOf("\xc3\x89cole\xff"),
      c: bytesOf("\xc3\x89cole\xc3"),
    };
    for (const [key, value] of Object.entries(values)) {
      await server.call("HSET", key, "t", value, "g", value);
    }
    for (const query of ["École*", "école*", "@g:{ÉCOLE*}"]) {
      assert.deepEqual(
        await keysOf(server, "i", query),
        ["a", "b", "c"],
        query,
      );
    }
    const exact = bytesOf("@g:{\xc3\xa9cole\xff}");
    assert.deepEqual(await keysOf(server, "i", exact), ["b"]);
  },
);

Deno.test("patterns tell invalid bytes apart", () => {
  assert(!isWithinDistance("p\xe2te", "p\xe9te", 0));
  assert(isWithinDistance("p\xe2te", "p\xc3\xa9te", 1));
  assert(!matchesPattern({ kind: "wildcard", text: "p\xe2*" }, "p\xe9te"));
  assert(matchesPattern({ kind: "wildcard", text: "p?te" }, "p\xc3\xa9te"));
});

serverTest("the byte A0 is no white space", async (server) => {
  await run(server, "FT.CREATE i SCHEMA s GEOSHAPE FLAT");
  await server.call("HSET", "a", "s", bytesOf("POINT(1\xa02)"));
  await server.call("HSET", "b", "s", "POINT(1\t2)");
  assert.deepEqual(await keysOf(server, "i"), ["b"]);
});

/**
 * The gzipped RDB file that AiKv 0.6.0 saved after:
 *
 *   HSET h1 g "\xef\xbb\xbfRed" t "\xc3\x89cole\xef\xbf\xbd" n 1
 *   HSET h2 g red t other n 2
 *   FT.CREATE tags SCHEMA g TAG
 *   FT.CREATE words SCHEMA t TEXT
 *   FT.CREATE numbers SKIPINITIALSCAN SCHEMA n NUMERIC
 */
const RDB = `
H4sIAAAAAAACA6WU3WsTQRDAdy9Nmxw9KYqooHIeVmt7qXcxJq0PakyjjbZFmiji5cSkuSahbSK5
qx9Y1CJKpbRS8MEH/wERQfADwY9ApSj6YEFQFCo+CIIvlQp+RG2dvUtqkqZScWH2ZoeZ2Z3hd9Pu
bfL5BUEUMtaUEomrtqNKytxQ31AvZGjDEI5rKuV0ZMwdWrxHoUVXY6NDcDrsYsbSqyoRW4/SY250
Ci57xhJKdtrCIVXBQmaRqoRSHTFbR0gLdSej25/WbmbotY0MvTNQ72n3ugNeODoYWgtFVdCcDO33
NHtb3aCLDB2FzyaGDrh3MXSpQDAdS6YiJSI1I23AeyAAoc65oS6GTvT2hJUUCRYhkX+Pb6+vzRfw
uVv8Hnfb3JQJI6ptX6u33edh6Gn0g0LTqIqKidXVCKFy1B+lzk/eS7crkYp+jbrw6EJHsluZTD+g
+xMUxjPgaV+9Oud5FtpaBm7nklpMSZWDC4VnMouSYVVJQfNtqhbSFO9VcKeQscjXBBKTOAhh44mI
cpwNcqR1QY6tEdnOuNIdUTdwPCfZeZGXpCA3W3KQ43OuoBh16WpU36HFQU6WZY4XeInjZF5yyLJx
LX4N2xpJEniubaObM3ZwKDxnnY1XrgSJDI1YJZKXFQW+2e1v5ngJNLtLhCsEWT5CKtm++yepCOdV
Z82ezSTPGSPnNpAGkJq8O3KrDOWvT9tQ0SoHqTxj5CarEkS+fbgu34fYjlRfffUnO6XbLr/tHtFN
EF8OwoK6vPb4EPGIifpufzgxMnZydL2n6Y3yrPNinYe4W0AmBu9vtVhZdjFy4+Vw/nCz6YneTvTt
dHFMPam3625LrV5QBYVjIsaYPMSEK+yYAhVaYraaEEADnBhFk071DVceIp1C7+DNxHrjxZhELlkF
+q49J6ZMRe3KbxlpTVchTPrvtECasr6FOGkGTvDfzcvT13/miRQzfPDldUlPXAjUJkH4A9Rzyqj4
b0ARe7AEUNR/ADUaXpFG2Xtw1jY5Ne4xbJQupYAi999ilvblAzUeOXhtKP1lx6Wax71dA6yHwDTw
/uPt74PNp0qBdW7/LzUHVnEsecDAAfOwXkQFROvDBoCqMuEyTFktszMKeKsyoTI8L36kjYPTrnSO
NlRM2/fPN1pNReOqmLbzhbRlJ/ACeZv1JsQVTutiChP6nh3V84GIWv4ZxCUg6+zSFSmXe5ZFeWbL
2mV9iTuo8jfiTcCaSwcAAA==`;

serverTest(
  "an upgrade rebuilds the indexes of words and tags, and no others",
  async (server) => {
    server.kill();
    server.files.put(
      "dump.rdb",
      new Uint8Array(gunzipSync(Buffer.from(RDB, "base64"))),
    );
    await server.start();
    assert.deepEqual(await keysOf(server, "tags", "@g:{red}"), ["h2"]);
    assert.deepEqual(await keysOf(server, "tags", `@g:{${B}red}`), ["h1"]);
    assert.deepEqual(await keysOf(server, "words", "École*"), ["h1"]);
    // A rebuild would bring in the keys that were skipped.
    assert.deepEqual(await keysOf(server, "numbers"), []);
  },
);
