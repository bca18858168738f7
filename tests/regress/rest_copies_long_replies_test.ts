/** The REST port kept a copy of a long reply for each reader, and replaced bytes that are not UTF-8. */

import assert from "node:assert/strict";
import { connect } from "node:net";
import { startRest, TOKEN, until } from "../e2e/_rest.ts";

const MIB = 2 ** 20;
const BASE64 = { "upstash-encoding": "base64" };
const NOT_TEXT = /^ERR the reply is not UTF-8.*Upstash-Encoding: base64/;
/** Characters of every length and escapes, so that pieces end everywhere among them. */
const TEXT = '\ufeffé€😀"\\\n a'.repeat(40_000);
const base64 = (text) => new TextEncoder().encode(text).toBase64();
const json = (response) => JSON.parse(response.slice("200 ".length));

Deno.test("slow readers of a value share its reply in the core", async () => {
  await using rest = await startRest("--maxmemory", "100mb");
  const { admin, port } = rest;
  await admin.call("SET", "big", "v".repeat(20 * MIB));
  const sockets = Array.from({ length: 8 }, () => {
    const socket = connect(port, "127.0.0.1").on("error", () => {});
    socket.write(
      `GET /get/big?_token=${TOKEN} HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n`,
    );
    return socket;
  });
  const readers = async () =>
    (await admin.call("CLIENT", "LIST")).split("\n").filter((line) =>
      line.includes("cmd=get") && Number(/omem=(\d+)/.exec(line)[1]) > 20 * MIB
    );
  await until(async () => (await readers()).length === sockets.length);
  const used = /used_memory:(\d+)/.exec(await admin.call("INFO", "memory"))[1];
  assert(Number(used) < 70 * MIB, used);
  // The heap grows, the value changes, and a reader is killed while the others wait.
  await admin.call("SETRANGE", "big", 50 * MIB, "x");
  await admin.call("CLIENT", "KILL", `127.0.0.1:${sockets[0].localPort}`);
  const [cut, whole] = await Promise.all(
    sockets.slice(0, 2).map(async (socket) =>
      (await socket.toArray().catch(() => [])).join("")
    ),
  );
  assert(!cut.endsWith("0\r\n\r\n"));
  const body = whole.split("\r\n\r\n")[1].replace(
    /(^|\r\n)[\da-f]+(\r\n|$)/gi,
    "",
  );
  assert(JSON.parse(body).result === "v".repeat(20 * MIB));
  for (const socket of sockets) socket.destroy();
  await until(async () => (await readers()).length === 0);
});

Deno.test("long replies, bodies and events arrive whole in every form", async () => {
  await using rest = await startRest("--maxmemory", "100mb");
  const { admin, ask } = rest;
  const posts = Array.from(
    { length: 4 },
    () => ask("/set/k", "p".repeat(7 * MIB)),
  );
  assert.deepEqual(
    new Set(await Promise.all(posts)),
    new Set(['200 {"result":"OK"}']),
  );
  await ask("/", ["SET", "k", TEXT]);
  const items = Array.from({ length: 20_000 }, (_, i) => `é${i}`);
  await admin.call("RPUSH", "list", ...items);
  const commands = [
    ["GET", "k"],
    ["STRLEN", "none"],
    ["LRANGE", "list", 0, -1],
    ["MGET", "none", "k"],
  ];
  for (const [headers, form] of [[{}, String], [BASE64, base64]]) {
    const results = [form(TEXT), 0, items.map((one) => form(one)), [
      null,
      form(TEXT),
    ]];
    for (const path of ["/pipeline", "/multi-exec"]) {
      assert.deepEqual(
        json(await ask(path, commands, headers)),
        results.map((result) => ({ result })),
      );
    }
  }
  const resp = await ask("/get/k", undefined, {
    "upstash-response-format": "resp2",
  });
  assert(resp === `200 $${await admin.call("STRLEN", "k")}\r\n${TEXT}\r\n`);
  assert.equal(await ask("/get/k", undefined, {}, { method: "HEAD" }), "200 ");

  const events = await fetch(`${rest.url}/subscribe/a?_token=${TOKEN}`);
  const reader = events.body.pipeThrough(new TextDecoderStream()).getReader();
  await admin.call("PUBLISH", "a", TEXT);
  await admin.call("PUBLISH", "a", Uint8Array.of(0xff));
  let text = "";
  while (!text.endsWith("/w==\n\n")) text += (await reader.read()).value;
  await reader.cancel();
  assert(
    text === "data: subscribe,a,1\n\n" +
        `data: message,a,${TEXT.replaceAll("\n", "\ndata: ")}\n\n` +
        "data: error,ERR the reply is not UTF-8: its fields follow in base64,bWVzc2FnZQ==,YQ==,/w==\n\n",
  );
});

Deno.test("what UTF-8 cannot carry gets an error, and a removed value comes with it", async () => {
  await using rest = await startRest();
  const { admin, ask } = rest;
  for (
    const bytes of [
      Uint8Array.of(0xac, 0xed),
      new Uint8Array(MIB).fill(0x80, MIB - 1),
    ]
  ) {
    await admin.call("SET", "k", bytes);
    const response = await ask("/getdel/k");
    assert(response.startsWith("400 "));
    assert.match(json(response).error, NOT_TEXT);
    assert(json(response).base64 === bytes.toBase64());
  }
  assert.equal(await ask("/echo/%EF%BB%BFa"), '200 {"result":"\ufeffa"}');
  assert.equal(
    await ask("/", '\ufeff["ECHO","\ufeff"]'),
    '200 {"result":"\ufeff"}',
  );
  assert.match(await ask("/", ["SET", "\ud800", 1]), /^400 .*lone surrogate/);
  assert.match(await ask("/", Uint8Array.of(0xff)), /^400 .*not UTF-8/);
});

Deno.test("a request is refused if its arguments would take more than the budget", async () => {
  await using rest = await startRest("--maxmemory", "10mb");
  const many = ["DEL", ...Array(1_200_000).fill("")];
  assert.match(await rest.ask("/", many), /^413 .*too many arguments/);
  const value = '",[{'.repeat(400_000);
  assert.equal(await rest.ask("/", ["SET", "k", value]), '200 {"result":"OK"}');
  assert.equal(await rest.admin.call("STRLEN", "k"), value.length);
});
