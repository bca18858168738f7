import { strict as assert } from "node:assert";
import { answer, respond } from "../../../../src/admin/prometheus/requests.ts";

const PAGES = { "/page": () => answer("secret") };

function ask(headers: Record<string, string>, method = "GET", path = "/page") {
  const request = new Request(`http://127.0.0.1${path}`, { method });
  // Programs may not set Host in a request, but servers are given it.
  Object.defineProperty(request, "headers", { value: new Headers(headers) });
  return respond(request, ["redis.example.com"], PAGES);
}

Deno.test("programs ask by an address, a plain name, or one that is configured", () => {
  for (
    const host of [
      "127.0.0.1",
      "127.0.0.1:9121",
      "[::1]:9121",
      "localhost",
      "redis-0:9121",
      "Redis.Example.com:9121",
    ]
  ) assert.equal(ask({ host }).status, 200, host);
});

Deno.test("a page that has its own name lead here is told nothing", async () => {
  for (
    const host of [
      "evil.example",
      "evil.example:9121",
      "127.0.0.1.evil.example",
      "127.0.0.1, evil.example",
      "evil.example/127.0.0.1",
      "",
    ]
  ) {
    const response = ask({ host });
    assert.equal(response.status, 403, host);
    assert.doesNotMatch(await response.text(), /secret/);
  }
});

Deno.test("a browser may ask for its user, but not for another site", () => {
  const host = "127.0.0.1";
  assert.equal(ask({ host, "sec-fetch-site": "none" }).status, 200);
  assert.equal(ask({ host, "sec-fetch-site": "same-origin" }).status, 200);
  assert.equal(ask({ host, "sec-fetch-site": "cross-site" }).status, 403);
  assert.equal(ask({ host, "sec-fetch-site": "same-site" }).status, 403);
  assert.equal(ask({ host, origin: "https://evil.example" }).status, 403);
  assert.equal(ask({ host, origin: "null" }).status, 403);
});

Deno.test("nothing but GET and HEAD is answered, and no other site may read it", () => {
  const host = "127.0.0.1";
  assert.equal(ask({ host }, "HEAD").status, 200);
  for (const method of ["POST", "PUT", "DELETE", "OPTIONS"]) {
    const response = ask({ host }, method);
    assert.equal(response.status, 405, method);
    assert.equal(response.headers.get("allow"), "GET, HEAD");
  }
  assert.equal(ask({ host }, "GET", "/constructor").status, 404);
  const { headers } = ask({ host });
  assert.equal(headers.get("access-control-allow-origin"), null);
  assert.equal(headers.get("cross-origin-resource-policy"), "same-origin");
});
