import { strict as assert } from "node:assert";
import { EtcdClient } from "../../../../src/cluster/metadata_store/etcd/client.ts";
import { EtcdStore } from "../../../../src/cluster/metadata_store/etcd/etcd_store.ts";
import { denoPlatform } from "../../../../src/platform/deno/mod.ts";
import { DenoProcess } from "../../../../src/platform/deno/process.ts";
import { recorder, until } from "./store_suite.ts";

const ANSWER_MS_MAX = 300;

/** Runs a test with a member that says a line to each request, and then nothing more. */
async function withSilentMember(
  test: (client: EtcdClient) => Promise<void>,
): Promise<void> {
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () =>
      new Response(
        new ReadableStream({
          start(controller) {
            controller.enqueue(new TextEncoder().encode('{"result":{}}\n'));
          },
        }),
      ),
  );
  const client = new EtcdClient(
    denoPlatform.openHttpClient({ authorities: [] }),
    {
      endpoints: [`http://127.0.0.1:${server.addr.port}`],
      answerMsMax: ANSWER_MS_MAX,
    },
  );
  try {
    await test(client);
  } finally {
    client.close();
    await server.shutdown();
  }
}

Deno.test("a question that is not answered to its end is given up, also after garbage was collected", () =>
  withSilentMember(async (client) => {
    const answer = client.ask("/v3/kv/range", {});
    await new Promise((resolve) => setTimeout(resolve, ANSWER_MS_MAX / 3));
    new DenoProcess().collectGarbage();
    await assert.rejects(answer, /no response from/);
  }));

Deno.test("a stream can be ended, also after garbage was collected", () =>
  withSilentMember(async (client) => {
    const end = new AbortController();
    const messages = client.stream("/v3/watch", {}, end.signal);
    assert.equal((await messages.next()).done, false);
    const next = messages.next();
    await new Promise((resolve) => setTimeout(resolve, 50));
    new DenoProcess().collectGarbage();
    end.abort();
    await assert.rejects(next, { name: "EtcdError" });
  }));

Deno.test("a watch whose missed changes do not fit one message is told to read again", async () => {
  const megabyte = new Uint8Array(1024 * 1024).fill(32);
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response(ReadableStream.from(new Array(65).fill(megabyte))),
  );
  const endpoints = [`http://127.0.0.1:${server.addr.port}`];
  const store = new EtcdStore(
    denoPlatform.openHttpClient({ authorities: [] }),
    { endpoints },
    "test",
  );
  const watcher = recorder();
  try {
    store.watch("", 1, watcher);
    await until(() => watcher.forgottenCount === 1, "word to read again");
  } finally {
    await store.close();
    await server.shutdown();
  }
});
