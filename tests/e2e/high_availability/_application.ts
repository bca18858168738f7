/** Clients that send the generated operator's writes to real machines, and keep its model of the keys. */

import assert from "node:assert/strict";
import { sleep } from "../../../src/base/sleep.ts";
import { until } from "../../_support/contents.ts";
import {
  ClientTimeoutError,
  ConnectionClosedError,
  ReplyError,
} from "../../_support/mod.ts";
import { checkKeys } from "../../operator/check.ts";
import { DEFINITIONS, valueIn } from "../../operator/definitions.ts";
import { drawWrite } from "../../operator/load.ts";
import { Model } from "../../operator/model/mod.ts";
import { rulesOf, userIn } from "../../operator/users.ts";
import { ask, Connection, PORTS } from "./_connection.ts";
import { WAIT_MS } from "./_site.ts";

/** A part of every value, for a capture to look for. */
export const VALUE_MARK = "-confidential-value";
export const USER_PASSWORD = "password-of-a-named-user";

const PAUSE_MS_MAX = 300;
const TIMEOUT_MS = 8000;
const FIRST_KEY_COUNT = 1000;
/** No fault excuses these replies. */
const WRONG_REPLY = /^(MOVED|ASK|CROSSSLOT|NOAUTH|WRONGPASS|NOPERM|WRONGTYPE)/;
const OUTAGES = [
  ClientTimeoutError,
  ConnectionClosedError,
  Deno.errors.BrokenPipe,
  Deno.errors.ConnectionReset,
];

const clock = {
  get nowMs() {
    return performance.now();
  },
};

export class Application {
  model = new Model(clock, true, [], []);
  #cluster;
  #random;
  #clients = [];
  #isRunning = false;
  #failure;
  /** The writes without a reply since the last check, as a key and a value. */
  #doubts = [];
  #checkedMs = 0;
  /** The writes that the Sentinel client and the other client have had acknowledged. */
  #counts = [0, 0];

  constructor(cluster, random) {
    this.#cluster = cluster;
    this.#random = random;
  }

  #open({ address: host }, port = PORTS.clients, options) {
    return Connection.open(this.#cluster.site, { host, port }, options);
  }

  /** Stores a user, the definitions, and keys in many slots. */
  async install() {
    using node = await this.#open(this.#cluster.members[0]);
    await node.call("ACL", "SETUSER", "app", ...rulesOf(USER_PASSWORD));
    for (const { create } of Object.values(DEFINITIONS)) {
      await node.call(...create("v0"));
    }
    const pairs = Array.from(
      { length: FIRST_KEY_COUNT },
      (_, index) => [`first:${index}`, `${index}${VALUE_MARK}`.padEnd(300)],
    );
    await node.call("MSET", ...pairs.flat());
    for (const [key, value] of pairs) this.model.keys.of(key).write(value)();
  }

  /** One client asks the sentinels for the master, and one uses any machine. */
  start() {
    this.#isRunning = true;
    this.#clients = [
      (machine) => this.#openMaster(machine),
      (machine) => this.#open(machine, undefined, { timeoutMs: TIMEOUT_MS }),
    ].map((open, index) =>
      this.#run(open, index).catch((error) => this.#failure ??= error)
    );
  }

  async #openMaster({ address }) {
    const { site } = this.#cluster;
    const master = await ask(
      site,
      { host: address, port: PORTS.sentinel },
      ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"],
      { login: [], timeoutMs: TIMEOUT_MS },
    );
    if (master === null) throw new ReplyError("no master");
    const [host, port] = master;
    return Connection.open(site, { host, port }, { timeoutMs: TIMEOUT_MS });
  }

  async #run(open, index) {
    const random = this.#random.fork();
    const pause = () => sleep(random.integer(0, PAUSE_MS_MAX));
    while (this.#isRunning) {
      try {
        using node = await open(random.pick(this.#cluster.readyMembers));
        while (this.#isRunning) {
          await this.#write(node, random);
          this.#counts[index]++;
          await pause();
        }
      } catch (error) {
        const isExcused = error instanceof ReplyError
          ? !WRONG_REPLY.test(error.message)
          : OUTAGES.some((kind) => error instanceof kind);
        if (!isExcused) throw error;
        await pause();
      }
    }
  }

  async #write(node, random) {
    const { model } = this;
    const { keys, value, commands } = drawWrite(
      random,
      model.newValue() + VALUE_MARK,
    );
    const writes = keys.map((key) => model.keys.of(key).write(value));
    try {
      const replies = (await node.pipeline(commands)).flat();
      const refusal = replies.find((one) => one instanceof Error);
      if (refusal !== undefined) throw refusal;
      if (replies.includes(null)) throw new ReplyError("aborted");
    } catch (error) {
      this.#doubts.push(...keys.map((key) => [key, value]));
      throw error;
    }
    for (const acknowledge of writes) acknowledge();
  }

  async stop() {
    this.#isRunning = false;
    await Promise.all(this.#clients);
  }

  [Symbol.asyncDispose]() {
    return this.stop();
  }

  get acknowledgedCount() {
    return this.#counts[0] + this.#counts[1];
  }

  /** A take-over may lose what was written since all copies were last compared. */
  mayLoseLatest() {
    const { nowMs } = clock;
    this.model.mayLose({ fromMs: this.#checkedMs, toMs: nowMs }, nowMs);
    this.model.isAtomic = false;
  }

  /** Sees that both clients still write, and compares the cluster with the model. */
  async check() {
    const before = [...this.#counts];
    await until("both clients write", () => {
      assert.ifError(this.#failure);
      return this.#counts.every((count, at) => count > before[at] + 2);
    }, WAIT_MS);
    await this.stop();
    assert.ifError(this.#failure);
    const { members } = this.#cluster;
    using node = await this.#open(this.#random.pick(members));
    await checkKeys(this, node);
    for (const machine of members) await this.#checkCatalog(machine);
    await this.#cluster.compareCopies();
    this.#checkedMs = clock.nowMs;
    // A node may have forwarded such a write, which TCP delivers long after a partition.
    for (const [key, value] of this.#doubts.splice(0)) {
      this.model.keys.of(key).write(value);
    }
    this.start();
  }

  async #checkCatalog(machine) {
    using node = await this.#open(machine);
    const users = await node.call("ACL", "LIST");
    assert.equal(userIn(users, "app"), USER_PASSWORD, node.name);
    for (const [name, { show }] of Object.entries(DEFINITIONS)) {
      const [reply] = await node.pipeline([show]);
      assert.equal(valueIn(reply), "v0", `${name} at ${node.name}`);
    }
  }
}
