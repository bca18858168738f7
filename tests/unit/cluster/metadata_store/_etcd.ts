/** An etcd of one or more members on this machine, for tests. */

import { strict as assert } from "node:assert";
import { cpSync, renameSync, rmSync } from "node:fs";
import { EtcdStore } from "../../../../src/cluster/metadata_store/etcd/etcd_store.ts";
import type { EtcdSettings } from "../../../../src/cluster/metadata_store/etcd/client.ts";
import type { HttpTrust } from "../../../../src/base/interfaces.ts";
import { denoPlatform } from "../../../../src/platform/deno/mod.ts";
import { findFreePort, redisTest } from "../../../_support/mod.ts";
import { until } from "./store_suite.ts";

/** Paths of PEM files. */
export interface EtcdTls {
  readonly certificate: string;
  readonly key: string;
  /** Whoever connects must show a certificate of this authority's. */
  readonly authority: string;
}

/** What differs from a member with nobody's wishes. */
export interface EtcdOptions {
  readonly memberCount?: number;
  readonly tls?: EtcdTls;
  /** With {@linkcode tls}: what stores need for it. */
  readonly trust?: HttpTrust;
  /** Options of the program. */
  readonly more?: Readonly<Record<string, string | number>>;
}

interface Member {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  process: Deno.ChildProcess | undefined;
}

const HEARTBEAT_MS = 50;
const ELECTION_MS = 500;

export class TestEtcd {
  readonly #directory: string;
  readonly #members: readonly Member[];
  readonly #options: EtcdOptions;
  readonly #stores: EtcdStore[] = [];

  private constructor(directory: string, options: EtcdOptions) {
    const { memberCount = 1, tls } = options;
    this.#directory = directory;
    this.#options = options;
    const scheme = tls === undefined ? "http" : "https";
    this.#members = Array.from({ length: memberCount }, (_, index) => ({
      name: `member${index}`,
      clientUrl: `${scheme}://127.0.0.1:${findFreePort()}`,
      peerUrl: `http://127.0.0.1:${findFreePort()}`,
      process: undefined,
    }));
  }

  /** Resolves when it answers. */
  static async start(options: EtcdOptions = {}): Promise<TestEtcd> {
    const directory = await Deno.makeTempDir({ prefix: "aikv-etcd-" });
    const etcd = new TestEtcd(directory, options);
    for (const index of etcd.#members.keys()) etcd.startMember(index);
    await etcd.whenReady();
    return etcd;
  }

  get endpoints(): readonly string[] {
    return this.#members.map(({ clientUrl }) => clientUrl);
  }

  startMember(index: number): void {
    const member = this.#members[index];
    const { name, clientUrl, peerUrl } = member;
    const peers = this.#members.map((each) => `${each.name}=${each.peerUrl}`);
    const { tls, more } = this.#options;
    const options: Record<string, string | number> = {
      name,
      "data-dir": `${this.#directory}/${name}`,
      "listen-client-urls": clientUrl,
      "advertise-client-urls": clientUrl,
      "listen-peer-urls": peerUrl,
      "initial-advertise-peer-urls": peerUrl,
      "initial-cluster": peers.join(","),
      "heartbeat-interval": HEARTBEAT_MS,
      "election-timeout": ELECTION_MS,
      ...tls !== undefined && {
        "cert-file": tls.certificate,
        "key-file": tls.key,
        "trusted-ca-file": tls.authority,
        "client-cert-auth": "true",
      },
      ...more,
    };
    member.process = new Deno.Command("etcd", {
      args: Object.entries(options).map(([key, value]) => `--${key}=${value}`),
      stdin: "null",
      stdout: "null",
      stderr: "null",
    }).spawn();
  }

  signal(index: number, signal: Deno.Signal): void {
    this.#members[index].process!.kill(signal);
  }

  async killMember(index: number): Promise<void> {
    const { process } = this.#members[index];
    this.#members[index].process = undefined;
    process?.kill("SIGKILL");
    await process?.status;
  }

  /** Copies the data of the only member, for {@linkcode restart}. */
  backUp(): void {
    const backup = `${this.#directory}/backup`;
    rmSync(backup, { recursive: true, force: true });
    this.signal(0, "SIGSTOP");
    cpSync(`${this.#directory}/member0`, backup, { recursive: true });
    this.signal(0, "SIGCONT");
  }

  /** Starts the only member again, with no data or with those of the last backup. */
  async restart(how: "wiped" | "restored"): Promise<void> {
    const data = `${this.#directory}/member0`;
    await this.killMember(0);
    rmSync(data, { recursive: true });
    if (how === "restored") renameSync(`${this.#directory}/backup`, data);
    this.startMember(0);
    await this.whenReady();
  }

  async whenReady(): Promise<void> {
    await until(() => this.#isReady(), "an etcd that answers", 30_000);
  }

  async #isReady(): Promise<boolean> {
    const store = this.open({ endpoints: this.endpoints.slice(0, 1) });
    try {
      await store.read("");
      return true;
    } catch {
      return false;
    } finally {
      await store.close();
    }
  }

  /** Asks the first member, with an API that the store has no use for. */
  async ask(path: string, message: object, token = ""): Promise<unknown> {
    const response = await fetch(`${this.endpoints[0]}/v3/${path}`, {
      method: "POST",
      headers: token === "" ? {} : { Authorization: token },
      body: JSON.stringify(message),
    });
    const answer = await response.text();
    assert.equal(response.status, 200, answer);
    return JSON.parse(answer);
  }

  /** Makes the first member raise its alarm, with keys outside of every store's prefix. */
  async exceedQuota(): Promise<void> {
    const put = { key: btoa("filler"), value: btoa("x".repeat(500_000)) };
    await assert.rejects(async () => {
      for (let count = 0; count < 100; count++) await this.ask("kv/put", put);
    }, /database space exceeded/);
  }

  /** Does what an operator is told to do about that. */
  async freeSpace(): Promise<void> {
    const { header } = await this.ask("kv/range", { key: btoa("none") }) as {
      header: { revision: string; member_id: string };
    };
    const { revision, member_id: memberID } = header;
    await this.ask("kv/compaction", { revision, physical: true });
    await this.ask("maintenance/defragment", {});
    await this.ask("maintenance/alarm", {
      action: "DEACTIVATE",
      alarm: "NOSPACE",
      memberID,
    });
  }

  /** The member that leads. */
  async findLeader(): Promise<number> {
    for (const [index, endpoint] of this.endpoints.entries()) {
      const response = await fetch(`${endpoint}/v3/maintenance/status`, {
        method: "POST",
        body: "{}",
      });
      const { header, leader } = await response.json();
      if (header.member_id === leader) return index;
    }
    throw new Error("no member leads");
  }

  open(settings: Partial<EtcdSettings> = {}, prefix = "test"): EtcdStore {
    const store = new EtcdStore(
      denoPlatform.openHttpClient(this.#options.trust ?? { authorities: [] }),
      { endpoints: this.endpoints, ...settings },
      prefix,
    );
    this.#stores.push(store);
    return store;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#stores.map((store) => store.close()));
    await Promise.all(this.#members.map((_, index) => this.killMember(index)));
    await Deno.remove(this.#directory, { recursive: true });
  }
}

/** A test with an etcd of its own. */
export function etcdTest(
  name: string,
  run: (etcd: TestEtcd, context: Deno.TestContext) => Promise<void>,
  options: EtcdOptions = {},
): void {
  redisTest(name, async (context) => {
    const etcd = await TestEtcd.start(options);
    try {
      await run(etcd, context);
    } finally {
      await etcd.stop();
    }
  }, ["etcd"]);
}

/** A way to a member that may swallow answers. */
export class Proxy {
  readonly #listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  readonly #connections = new Set<Deno.Conn>();
  readonly #port: number;
  /** Answers from the first request on that has this text are lost. */
  lostAnswer: string | undefined = undefined;
  #isDeaf = false;

  constructor(endpoint: string) {
    this.#port = Number(new URL(endpoint).port);
    this.#accept();
  }

  get endpoint(): string {
    return `http://127.0.0.1:${this.#listener.addr.port}`;
  }

  async #accept(): Promise<void> {
    for await (const client of this.#listener) {
      const server = await Deno.connect({ port: this.#port });
      this.#carry(client, server, (bytes) => {
        const text = new TextDecoder().decode(bytes);
        this.#isDeaf ||= this.lostAnswer !== undefined &&
          text.includes(this.lostAnswer);
        return true;
      });
      this.#carry(server, client, () => !this.#isDeaf);
    }
  }

  async #carry(
    from: Deno.Conn,
    to: Deno.Conn,
    passes: (bytes: Uint8Array) => boolean,
  ): Promise<void> {
    this.#connections.add(from);
    const bytes = new Uint8Array(64 * 1024);
    try {
      for (;;) {
        const length = await from.read(bytes);
        if (length === null) break;
        const part = bytes.slice(0, length);
        if (passes(part)) await to.write(part);
      }
    } catch {
      // Closed by either side.
    }
    this.#connections.delete(from);
    from.close();
    // The other side may have closed already.
    await to.closeWrite().catch(() => {});
  }

  close(): void {
    this.#listener.close();
    for (const connection of this.#connections) connection.close();
  }
}
