import { strict as assert } from "node:assert";
import {
  pageRefusal,
  type RequestHead,
  socketRefusal,
} from "../../../../src/admin/console/own_page.ts";

function head(
  headers: Readonly<Record<string, string>>,
  method = "GET",
): RequestHead {
  return { method, headers: new Headers(headers) };
}

/** What a browser sends when the console's own page opens its WebSocket. */
const OWN_SOCKET = {
  host: "127.0.0.1:8379",
  origin: "http://127.0.0.1:8379",
  upgrade: "websocket",
  "sec-fetch-site": "same-origin",
};

Deno.test("the console's own page may open a WebSocket", () => {
  const others = [
    {},
    { host: "localhost:8379", origin: "http://localhost:8379" },
    { host: "[::1]:8379", origin: "http://[::1]:8379" },
    // Behind a proxy that has TLS.
    { host: "Kv.example.com", origin: "https://kv.example.com" },
  ];
  for (const headers of others) {
    const refusal = socketRefusal(head({ ...OWN_SOCKET, ...headers }), [
      "kv.example.com",
    ]);
    assert.equal(refusal, undefined, JSON.stringify(headers));
  }
});

Deno.test("no other page may open a WebSocket", () => {
  const foreign = [
    { origin: "https://evil.example" },
    // Another program on this machine, and a page from a file.
    { origin: "http://127.0.0.1:3000" },
    { origin: "null" },
    { origin: "" },
    { origin: "http://127.0.0.1:8379.evil.example" },
    { origin: "http://localhost:8379" },
    { "sec-fetch-site": "cross-site" },
    { "sec-fetch-site": "same-site" },
    // DNS rebinding: a foreign name that points to this machine now.
    { host: "evil.example:8379", origin: "http://evil.example:8379" },
    { host: "127.0.0.1.evil.example", origin: "http://127.0.0.1.evil.example" },
    { host: "", origin: "http://" },
  ];
  for (const headers of foreign) {
    const refusal = socketRefusal(head({ ...OWN_SOCKET, ...headers }), []);
    assert.notEqual(refusal, undefined, JSON.stringify(headers));
  }
  const { origin: _, ...nameless } = OWN_SOCKET;
  assert.notEqual(socketRefusal(head(nameless), []), undefined);
});

Deno.test("the page is served to who types its address or follows a link, not to other sites", () => {
  const link = { "sec-fetch-mode": "navigate", "sec-fetch-dest": "document" };
  const requests: Record<string, string>[] = [
    {},
    { "sec-fetch-site": "none", ...link },
    { "sec-fetch-site": "cross-site", ...link },
    { "sec-fetch-site": "cross-site", "sec-fetch-mode": "no-cors" },
    { "sec-fetch-site": "cross-site", ...link, "sec-fetch-dest": "iframe" },
    { host: "evil.example" },
  ];
  const refusals = requests.map((headers) =>
    pageRefusal(head({ host: "127.0.0.1", ...headers }), [])
  );
  assert.deepEqual(
    refusals.map((refusal) => refusal === undefined),
    [true, true, true, false, false, false],
  );
  assert.notEqual(
    pageRefusal(head({ host: "127.0.0.1" }, "POST"), []),
    undefined,
  );
});
