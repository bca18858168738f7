/** `aikv-follow` gave up, or skipped a step, when a server closed one of its connections. */

import { strict as assert } from "node:assert";
import { RespClient, RespConnectionError } from "../../src/base/resp/client.ts";
import { DenoNetwork } from "../../src/platform/deno/network.ts";
import { makeOpen } from "../../src/tools/common/connecting.ts";
import { Screen } from "../../src/tools/common/screen.ts";
import { type Connect, Server } from "../../src/tools/common/server.ts";
import { move } from "../../src/tools/follow/move.ts";
import { parseOptions } from "../../src/tools/follow/options.ts";
import { EXIT } from "../../src/tools/follow/parts.ts";
import { TestCluster } from "../_support/cluster.ts";
import { repositoryRoot, sleep, startServer } from "../_support/mod.ts";
import {
  endpointOf,
  FakeClock,
  fakePair,
} from "../unit/tools/follow/_fake_servers.ts";

/** The message that is lost with a connection. */
type Loss = "request" | "reply";

function dropping(
  connect: Connect,
  lossOf: (call: string) => Loss | undefined,
): Connect {
  return async (endpoint) => {
    const connection = await connect(endpoint);
    const call = connection.call.bind(connection);
    connection.call = async (...args) => {
      const loss = lossOf([endpoint.port, ...args].join(" "));
      const reply = loss === "request" ? null : await call(...args);
      if (loss === undefined) return reply;
      connection.close();
      throw new RespConnectionError("connection closed by peer");
    };
    return connection;
  };
}

async function assertSwitches(
  parts,
  addresses: string,
  output: string[],
): Promise<void> {
  const terminal = { columns() {}, write: (text) => output.push(text) };
  const screen = new Screen(terminal, parts.clock);
  const exitCode = await move(
    { ...parts, screen, isInterrupted: () => false },
    parseOptions(`${addresses} --switch`.split(" "), () => undefined),
  );
  assert.equal(exitCode, EXIT.done, output.join(""));
}

Deno.test("two servers switch whichever calls are dropped, up to three in a row", async () => {
  for (const loss of ["request", "reply"] as const) {
    for (const length of [1, 2, 3]) {
      for (let first = 0, calls = 1; first < calls; first++) {
        const { from, to } = fakePair();
        const clock = new FakeClock();
        const output: string[] = [];
        calls = 0;
        const connect = dropping(
          ({ port }) => Promise.resolve([from, to][port - 1].connect()),
          (call) => {
            if (++calls <= first || calls > first + length) return undefined;
            output.push(`Lost the ${loss} of ${call}\n`);
            return loss;
          },
        );
        await assertSwitches(
          { connect, clock, sleep: clock.sleep },
          "--from redis://:a@127.0.0.1:1 --to redis://:b@127.0.0.1:2",
          output,
        );
        assert.deepEqual(
          [from.role, from.isPaused, to.role],
          ["slave", false, "master"],
          output.join(""),
        );
      }
    }
  }
});

Deno.test("a call is repeated only if it is idempotent, dropped and still wanted", async () => {
  const { from } = fakePair();
  const server = new Server(
    endpointOf(1),
    () => Promise.resolve(from.connect()),
  );
  const attemptsOf = async (method: string, { isTimeout, closes } = {}) => {
    from.before = () => {
      if (closes) server.close();
      throw new RespConnectionError("lost", isTimeout);
    };
    await assert.rejects(server[method]("PING"), /cannot be reached: lost/);
    return from.commands.splice(0).length;
  };
  assert.equal(await attemptsOf("call"), 1);
  assert.equal(await attemptsOf("callIdempotent"), 5);
  assert.equal(await attemptsOf("callIdempotent", { isTimeout: true }), 1);
  assert.equal(await attemptsOf("callIdempotent", { closes: true }), 1);
});

Deno.test("a cluster takes over although each call is dropped once in each phase", async () => {
  const options = ["--repl-diskless-sync-delay", "0"];
  await using from = await startServer({ options });
  await using cluster = await TestCluster.create(1);
  const [to] = cluster.nodes;
  using writer = await from.connect();
  await writer.call("SET", "key", "value");
  const open = makeOpen({ network: new DenoNetwork() }, {});
  const output: string[] = [];
  const dropped = new Set<string>();
  const connect = dropping(
    async (endpoint) => new RespClient(await open(endpoint), 10_000, 1 << 26),
    (call) => {
      const id = `${output.join("").match(/In sync|Switched/g)} ${call}`;
      if (dropped.has(id)) return undefined;
      dropped.add(id);
      return "request";
    },
  );
  await assertSwitches(
    {
      open,
      connect,
      sleep,
      clock: { nowMs: Date.now, monotonicMs: () => performance.now() },
      readCore: () => Deno.readFileSync(`${repositoryRoot}wasm/aikv.wasm`),
    },
    `--from 127.0.0.1:${from.port} --to 127.0.0.1:${to.port}`,
    output,
  );
  using old = await from.connect();
  using fresh = await to.connect();
  assert.equal(await fresh.call("GET", "key"), "value");
  assert.match(await old.call("INFO", "commandstats"), /config\|rewrite/);
  const events = "notify-keyspace-events";
  assert.deepEqual(await fresh.call("CONFIG", "GET", events), [events, ""]);
});
