/** The REST API by plain HTTP. upstash_test.ts has its clients. */

import assert from "node:assert/strict";
import { connect } from "node:net";
import { browserTest, newPage } from "../_support/browser.ts";
import { writeTlsFiles } from "../_support/certificates.ts";
import { TestCluster } from "../_support/cluster.ts";
import { findFreePort, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { servePages } from "./_pages.ts";
import { startRest, TOKEN, until } from "./_rest.ts";

const OK = '200 {"result":"OK"}';
const NULL = '200 {"result":null}';
const bearer = (token) => ({ authorization: `Bearer ${token}` });

Deno.test("commands in the path and as JSON, and the forms of replies", async () => {
  await using rest = await startRest();
  const { ask } = rest;
  assert.equal(await ask("/set/a%2Fb/%C3%A9+?EX=100&NX"), OK);
  assert.equal(await ask("/", ["GET", "a/b"]), '200 {"result":"é+"}');
  assert.equal(await ask("/set/%FF?EX=100", new Uint8Array([0, 255])), OK);
  const base64 = { "upstash-encoding": "base64" };
  assert.equal(
    await ask("/get/%ff", undefined, base64),
    '200 {"result":"AP8="}',
  );
  assert.equal(
    await ask("/pipeline", [
      ["SET", "k", "OK"],
      ["GET", "k"],
      ["INCR", "k"],
      ["MGET", "k", "no"],
    ], base64),
    '200 [{"result":"OK"},{"result":"T0s="},{"error":"ERR value is not an integer or out of range"},{"result":["T0s=",null]}]',
  );
  assert.equal(
    await ask("/", '["INCRBY","n",9007199254740993]'),
    '200 {"result":9007199254740993}',
  );
  assert.equal(
    await ask("/get/k", undefined, { "upstash-response-format": "resp2" }),
    "200 $2\r\nOK\r\n",
  );
  assert.match(await ask("/lpush/k/v"), /^400 {"error":"WRONGTYPE/);
  assert.equal(
    await ask("/multi-exec", [["SET", "t", 1], ["INCR", "t"]]),
    '200 [{"result":"OK"},{"result":2}]',
  );
  const script = "#!lua flags=allow-key-locking\nreturn 1";
  assert.equal(await ask("/", ["EVAL", script, 0]), '200 {"result":1}');
});

Deno.test("a bad request executes nothing", async () => {
  await using rest = await startRest("--client-query-buffer-limit", "1mb");
  const { ask, admin } = rest;
  const set = ["SET", "k", "v"];
  const requests = [
    ["/", '["SET","k","v"'],
    [
      "/",
      new Uint8Array([
        ...new TextEncoder().encode('["SET","k","'),
        255,
        34,
        93,
      ]),
    ],
    ["/", "[".repeat(500_000) + "]".repeat(500_000)],
    ["/", []],
    ["/", ["SET", "k", null]],
    ["/?EX=1", set],
    ["/set/k/%zz"],
    ["/pipeline", set],
    ["/pipeline", [set, {}]],
    ["/pipeline", [["MULTI"], set, ["GET", null], ["EXEC"]]],
    ["/multi-exec", [set, ["GET", null]]],
    ["/pipeline", [set, ["SUBSCRIBE", "a"]]],
    ["/pipeline", [set, ["client", "reply", "off"]]],
    ["/multi-exec", [set, ["EXEC"], set]],
    ["/multi-exec", [set, ["GET"]]],
    ["/set/k/v", undefined, { "upstash-encoding": "hex" }],
    ["/sync"],
  ];
  for (const request of requests) {
    assert.match(await ask(...request), /^400 {"error":/, request[0]);
  }
  assert.match(await ask("/set/k", "x".repeat(2 ** 20 + 1)), /^413 /);
  assert.match(
    await ask("/set/k/v", undefined, {}, { method: "DELETE" }),
    /^405 /,
  );
  const head = await ask("/subscribe/a", undefined, {}, { method: "HEAD" });
  assert.match(head, /^400/);
  assert.equal(await admin.call("DBSIZE"), 0);
});

Deno.test("an invalid argument fails only its command of a pipeline", async () => {
  await using rest = await startRest();
  const incr = ["INCR", "n"];
  const text = await rest.ask("/pipeline", [["GET", null], incr, [], incr, [
    "DEL",
    "n",
    {},
  ]]);
  assert.equal(
    text.replace(/{"error":"ERR failed to parse[^}]*}/g, "error"),
    '200 [error,{"result":1},error,{"result":2},error]',
  );
});

Deno.test("SCAN WITHTYPE runs in its place in a pipeline, with the user's permissions", async () => {
  await using rest = await startRest();
  const scan = ["scan", 0, "WithType", "MATCH", "w*"];
  const text = await rest.ask("/pipeline", [
    scan,
    ["SADD", "withtype", 1],
    scan,
    ["SCAN", 0, "MATCH", "withtype"],
    ["SET", "withtype", 1],
  ]);
  assert.deepEqual(JSON.parse(text.slice(4)).map(({ result }) => result), [
    ["0", []],
    1,
    ["0", ["withtype", "set"]],
    ["0", ["withtype"]],
    "OK",
  ]);
  assert.match(await rest.ask("/scan/x/withtype"), /^400 .*invalid cursor/);
  await rest.admin.call("ACL", "SETUSER", "u", "on", ">p", "~a*", "+@all");
  assert.equal(
    await rest.ask("/", scan, bearer("u:p")),
    '200 {"result":["0",[]]}',
  );
  await rest.admin.call("ACL", "SETUSER", "u", "~w*", "-type");
  assert.match(await rest.ask("/", scan, bearer("u:p")), /^400 .*NOPERM/);
});

Deno.test("a target may be in absolute form, and a 405 names the methods", async () => {
  await using rest = await startRest();
  const send = async (line) => {
    const socket = connect(rest.port, "127.0.0.1");
    socket.write(
      `${line}?_token=${TOKEN} HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n`,
    );
    return (await socket.toArray()).join("");
  };
  assert.match(
    await send(`GET ${rest.url}/echo/..`),
    /^HTTP\S+ 200 .*{"result":"\.\."}$/s,
  );
  assert.match(
    await send("DELETE /ping"),
    /^HTTP\S+ 405 .*\nallow: GET, POST, PUT, HEAD\r/is,
  );
});

Deno.test("a token is required, maps to a user, and reaches no log", async () => {
  await using rest = await startRest("--loglevel", "debug");
  const { ask, admin, server } = rest;
  const as = (token, path, body?) => ask(path, body, bearer(token));
  await admin.call(
    "ACL",
    "SETUSER",
    "app",
    "on",
    ">pa:ss",
    "~app:*",
    "+set",
    "+get",
  );
  await admin.call("ACL", "SETUSER", "open", "on", "nopass", "~*", "+@all");
  for (
    const token of ["", "wr0ng", "app:wr0ng", "wr0ng:x", "open:any", "app"]
  ) {
    assert.match(await as(token, "/ping"), /^401 {"error":"WRONGPASS/, token);
  }
  assert.equal(await as("", `/get/k?_token=${TOKEN}`), NULL);
  assert.equal(await as("app:pa:ss", "/set/app:1/v"), OK);
  assert.match(await as("app:pa:ss", "/set/other/v"), /^400 .*NOPERM/);
  // Without MULTI, the commands must not run one by one.
  assert.match(
    await as("app:pa:ss", "/multi-exec", [["SET", "app:2", 1]]),
    /^400 .*NOPERM/,
  );
  assert.equal(await as("app:pa:ss", "/get/app:2"), NULL);
  await admin.call("ACL", "SETUSER", "app", "resetpass", ">new");
  assert.match(await as("app:pa:ss", "/get/app:2"), /^401 /);
  const logs = JSON.stringify(await admin.call("ACL", "LOG")) + server.logs;
  assert.match(logs, /"auth"/);
  assert.doesNotMatch(logs, /wr0ng|pa:ss|s3cret|t0ken/);
  await admin.call("CONFIG", "SET", "requirepass", "");
  assert.match(await ask("/ping"), /^401 /);
});

Deno.test("no state passes from one request to the next", async () => {
  await using rest = await startRest();
  const { ask, admin } = rest;
  await admin.call("ACL", "SETUSER", "other", "on", ">p", "+@all");
  const changes = [
    ["SELECT", 1],
    ["MULTI"],
    ["WATCH", "k"],
    ["HELLO", 3],
    ["AUTH", "other", "p"],
    ["CLIENT", "SETNAME", "me"],
    ["HIMPORT", "PREPARE", "fields", "a"],
    ["QUIT"],
  ];
  for (const change of changes) {
    assert.match(await ask("/", change), /^200 /, change[0]);
    await admin.call("SET", "k", "v");
    assert.match(
      await ask("/multi-exec", [
        ["GET", "k"],
        ["HIMPORT", "SET", "h", "fields", 1],
      ]),
      /^200 \[{"result":"v"},{"error":/,
      change[0],
    );
    assert.match(
      await ask("/client/info"),
      / name= .* db=0 .* user=default .* resp=2 /,
    );
  }
});

Deno.test("its connections are clients: they block, count, and can be killed", async () => {
  await using rest = await startRest();
  const { ask, admin, url } = rest;
  const info = async (name) =>
    Number(new RegExp(`${name}:(\\d+)`).exec(await admin.call("INFO"))[1]);
  const waiting = Array.from({ length: 50 }, () => ask("/blpop/l/0"));
  await until(async () => await info("blocked_clients") === 50);
  await admin.call("CONFIG", "SET", "maxclients", 51);
  assert.match(await ask("/ping"), /^503 .*max number of clients/);
  await admin.call("RPUSH", "l", ...Array(49).fill("v"));
  await admin.call(
    "CLIENT",
    "KILL",
    "ID",
    /id=(\d+).* flags=b/.exec(await admin.call("CLIENT", "LIST"))[1],
  );
  const statuses = (await Promise.all(waiting)).map((one) => one.slice(0, 3));
  assert.deepEqual(statuses.sort(), [...Array(49).fill("200"), "503"]);
  assert.match(
    await admin.call("INFO", "commandstats"),
    /cmdstat_blpop:calls=/,
  );

  // Nothing is popped for one that has gone.
  const abort = new AbortController();
  const gone = fetch(`${url}/blpop/l/0`, {
    headers: bearer(TOKEN),
    signal: abort.signal,
  });
  await until(async () => await info("blocked_clients") === 1);
  abort.abort();
  await assert.rejects(gone);
  await until(async () => await info("blocked_clients") === 0);
  await admin.call("CONFIG", "SET", "timeout", 1);
  await until(async () => await info("connected_clients") === 1);
});

Deno.test("a burst of new connections is answered", async () => {
  await using rest = await startRest();
  await Promise.all(Array.from({ length: 400 }, () => rest.ask("/incr/n")));
  assert.equal(await rest.admin.call("INCR", "n"), 401);
});

Deno.test("events keep their lines, and a subscriber that does not read is closed", async () => {
  await using rest = await startRest(
    "--client-output-buffer-limit",
    "pubsub 1mb 0 0",
  );
  const { admin, port } = rest;
  const socket = connect(port, "127.0.0.1").on("error", () => {});
  let text = "";
  socket.on("data", (bytes) => text += bytes);
  socket.write(`GET /subscribe/a?_token=${TOKEN} HTTP/1.1\r\nHost: h\r\n\r\n`);
  await until(() => text.includes("data: subscribe,a,1\n\n"));
  await admin.call("PUBLISH", "a", "one\nmessage,b,two\r\n three");
  await until(() =>
    text.includes("data: message,a,one\ndata:message,b,two\ndata:  three\n\n")
  );
  socket.pause();
  const message = "x".repeat(200_000);
  await until(async () => await admin.call("PUBLISH", "a", message) === 0);
  socket.destroy();
});

Deno.test("HTTPS follows the options of TLS", async () => {
  const directory = await temporaryDirectory();
  const files = await writeTlsFiles(directory);
  await assert.rejects(startRest("--rest-tls", "yes"), /TLS is not configured/);
  await using rest = await startRest("--rest-tls", "yes", ...files);
  const read = (name) => Deno.readTextFileSync(`${directory}/tls-${name}-file`);
  const ping = async (own) => {
    using client = Deno.createHttpClient({
      caCerts: [read("ca-cert")],
      ...own,
    });
    const url = `https://localhost:${rest.port}/ping`;
    return await (await fetch(url, { client, headers: bearer(TOKEN) })).text();
  };
  await assert.rejects(rest.ask("/ping"));
  await assert.rejects(ping({}));
  assert.match(await ping({ cert: read("cert"), key: read("key") }), /PONG/);
  await rest.admin.call("CONFIG", "SET", "tls-auth-clients", "no");
  assert.match(await ping({}), /PONG/);
  // The key is not this certificate's.
  const unpaired = ["tls-cert-file", `${directory}/tls-ca-cert-file`];
  const refusal = await rest.admin.call("CONFIG", "SET", ...unpaired)
    .catch((error) => error);
  assert.match(refusal.message, /Unable to listen/);
  assert.match(await ping({}), /PONG/);
  await assert.rejects(
    startRest("--rest-tls", "yes", ...files, `--${unpaired[0]}`, unpaired[1]),
    /\(REST\), aborting/,
  );
  await rest.admin.call("CONFIG", "SET", "rest-tls", "no");
  assert.match(await rest.ask("/ping"), /PONG/);
  await assert.rejects(
    startServer({ options: ["--rest-port", `${rest.port}`] }),
    /\(REST\), aborting/,
  );
});

Deno.test("a node of a cluster forwards", async () => {
  await using cluster = await TestCluster.create(2, {
    options: ["--cluster-forward", "yes"],
  });
  const port = await findFreePort();
  using client = await cluster.nodes[0].connect();
  await client.call("ACL", "SETUSER", "app", "on", ">p", "~*", "+@all");
  await client.call("CONFIG", "SET", "rest-port", port);
  const response = await fetch(`http://127.0.0.1:${port}/multi-exec`, {
    method: "POST",
    headers: bearer("app:p"),
    body: JSON.stringify([["MSET", "a", 1, "b", 2], ["MGET", "a", "b"]]),
  });
  assert.deepEqual(await response.json(), [
    { result: "OK" },
    { result: ["1", "2"] },
  ]);
});

browserTest(
  "a page reads responses only if its origin is listed",
  async (browser) => {
    await using rest = await startRest();
    await using site = servePages("", { "/index.html": "" });
    const { page } = await newPage(browser);
    await page.goto(site.origin);
    const ask = (path, token = TOKEN) =>
      page.evaluate(async ([url, token]) => {
        const headers = {
          authorization: `Bearer ${token}`,
          "upstash-encoding": "base64",
        };
        const response = await fetch(url, { headers }).catch(() => undefined);
        const piece = await response?.body.getReader().read();
        return piece &&
          `${response.status} ${new TextDecoder().decode(piece.value)}`;
      }, [rest.url + path, token]);
    const list = (origins) =>
      rest.admin.call("CONFIG", "SET", "rest-cors-origins", origins);
    await list("https://example.com");
    assert.equal(await ask("/incr/refused"), undefined);
    assert.equal(await rest.admin.call("EXISTS", "refused"), 0);
    await list(`https://example.com ${site.origin}`);
    assert.equal(await ask("/incr/n"), '200 {"result":1}');
    assert.match(await ask("/incr/n", "wrong"), /^401/);
    assert.match(await ask("/subscribe/news"), /^200 data: subscribe,news,1/);
    for (
      const wrong of [
        "example.com",
        "https://example.com/",
        "https://*.example.com",
        "http://a:80",
      ]
    ) {
      await assert.rejects(list(wrong), /an origin is/);
    }
    await page.context().close();
  },
);
