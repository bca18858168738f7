import { strict as assert } from "node:assert";
import type { HttpServers } from "../../../src/base/interfaces.ts";
import { ListenError } from "../../../src/base/listen_error.ts";
import { Config } from "../../../src/config/mod.ts";
import { HttpPort } from "../../../src/http/http_port.ts";
import { DenoFiles } from "../../../src/platform/deno/files.ts";

/** Ports and addresses of a machine that has 127.0.0.1 and 10.0.0.1. */
class FakeServers implements HttpServers {
  readonly open = new Set<string>();
  /** Ports of somebody else. */
  readonly taken = new Set<number>();
  /** Ports that are taken as soon as somebody has looked at them. */
  readonly contested = new Set<number>();
  listened = 0;

  problemOf({ hostname, port }: { hostname: string; port: number }) {
    if (!["127.0.0.1", "10.0.0.1"].includes(hostname)) return "no such address";
    const isOpen = [...this.open].some((name) => name.endsWith(`:${port}`));
    if (isOpen || this.taken.has(port)) return "in use";
    if (this.contested.has(port)) this.taken.add(port);
    return undefined;
  }

  async listen(place: { hostname: string; port: number }) {
    await Promise.resolve();
    this.listened++;
    const problem = this.problemOf(place);
    if (problem !== undefined) throw new ListenError(problem, false);
    const address = `${place.hostname}:${place.port}`;
    this.open.add(address);
    return {
      address,
      close: async () => {
        await Promise.resolve();
        this.open.delete(address);
      },
    };
  }

  upgrade(): never {
    return assert.fail("nobody asks for a WebSocket");
  }
}

function prepare(obstacle?: () => string | undefined) {
  const config = new Config({
    files: new DenoFiles(),
    log: () => {},
    temporarySuffix: () => "x",
  });
  const lines: string[] = [];
  const log = {
    notice: (line: string) => lines.push(line),
    warning: (line: string) => lines.push(line),
  };
  const http = new FakeServers();
  const port = new HttpPort({
    ...{ config, log, http, obstacle },
    name: "metrics",
    greeting: "Here:",
    listen: (place) => http.listen(place),
  });
  const set = async (options: Readonly<Record<string, string>>) => {
    const error = config.set(Object.entries(options), {
      isLocalClient: true,
      isLoading: false,
    });
    await config.settling;
    return error;
  };
  return { config, lines, http, port, set };
}

Deno.test("an HTTP port is where its options say", async () => {
  const { http, port, set, lines } = prepare();
  await set({ "metrics-port": "80" });
  assert.equal(await port.open(), undefined);
  port.follow();
  assert.deepEqual([...http.open], ["127.0.0.1:80"]);
  assert.deepEqual(lines, ["Here: http://127.0.0.1:80"]);
  assert.equal(await set({ "metrics-port": "81" }), null);
  assert.deepEqual([...http.open], ["127.0.0.1:81"]);
  assert.equal(
    await set({ "metrics-port": "82", "metrics-bind": "10.0.0.1" }),
    null,
  );
  assert.deepEqual([...http.open], ["10.0.0.1:82"]);
  assert.equal(await set({ "metrics-port": "0" }), null);
  assert.deepEqual([...http.open], []);
  assert.equal(await set({ "metrics-port": "82" }), null);
  await port.close();
  assert.deepEqual([...http.open], []);
});

Deno.test("an HTTP port stays where it is if it cannot move", async () => {
  const { http, port, set, config } = prepare();
  await set({ "metrics-port": "80" });
  await port.open();
  port.follow();
  http.taken.add(81);
  const failures: Record<string, string>[] = [
    { "metrics-port": "81" },
    { "metrics-bind": "10.9.9.9" },
  ];
  for (const failure of failures) {
    assert.match(await set(failure) ?? "", /Unable to listen/);
    assert.deepEqual([...http.open], ["127.0.0.1:80"]);
  }
  assert.equal(config.values.metricsBind, "127.0.0.1");
  assert.equal(http.listened, 1);
});

Deno.test("an HTTP port stays where it is if another option cannot be set", async () => {
  const { http, port, set, config } = prepare();
  await set({ "metrics-port": "80" });
  await port.open();
  port.follow();
  config.onChange("maxclients", () => "no");
  assert.match(
    await set({ "metrics-port": "81", "maxclients": "7" }) ?? "",
    /no$/,
  );
  assert.deepEqual([...http.open], ["127.0.0.1:80"]);
});

Deno.test("an HTTP port that is lost on the way is none", async () => {
  const { http, port, set, config, lines } = prepare();
  await port.open();
  port.follow();
  http.contested.add(81);
  assert.equal(await set({ "metrics-port": "81" }), null);
  assert.equal(config.values.metricsPort, 0);
  assert.deepEqual(lines, ["Stopped listening on the metrics port: in use"]);
  http.contested.clear();
  http.taken.clear();
  assert.equal(await set({ "metrics-port": "81" }), null);
  assert.deepEqual([...http.open], ["127.0.0.1:81"]);
});

Deno.test("an HTTP port without anything to serve is not opened", async () => {
  const { http, port, set } = prepare(() => "no pages");
  await set({ "metrics-port": "80" });
  assert.equal(await port.open(), "no pages");
  assert.equal(http.listened, 0);
});
