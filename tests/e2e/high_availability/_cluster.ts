/** The operations on a cluster of `serve`, and what must hold after each. */

import assert from "node:assert/strict";
import {
  NODE_USER,
  nodePassword,
} from "../../../src/cluster/bus/node_login.ts";
import { sleep } from "../../../src/base/sleep.ts";
import { ask, PORTS, startRelay } from "./_connection.ts";
import { checkPlacement, parseNodes, shardsOf } from "./_placement.ts";
import { manual, WAIT_MS } from "./_site.ts";

/** A change may take this long on a busy computer, as long as it reports progress. */
const CHANGE_MS = 10 * WAIT_MS;
/** The exit code of `serve` on a machine that is no longer in the cluster. */
const REMOVED_CODE = 3;
const TLS = "aikv-cluster/tls";
/** A busy computer must not look like a lost machine, and copies are compared by their digests. */
const OPTIONS = "--cluster-failover-timeout 2000 --enable-debug-command yes";

const hostsOf = (machines) => machines.map(({ address }) => address);

export function nodeLogin(secret) {
  return [NODE_USER, nodePassword(new TextEncoder().encode(secret))];
}

/** Repeats a check until it passes. Throws its last error when a count of progress stands still. */
export async function eventually(check, progress = () => 0) {
  const startMs = performance.now();
  let seen = { count: progress(), sinceMs: startMs };
  for (;; await sleep(500)) {
    try {
      return await check();
    } catch (error) {
      const [count, nowMs] = [progress(), performance.now()];
      if (count !== seen.count) seen = { count, sinceMs: nowMs };
      const isStalled = nowMs - seen.sinceMs > WAIT_MS;
      if (isStalled || nowMs - startMs > CHANGE_MS) throw error;
    }
  }
}

function etcdctl(host) {
  return `etcdctl --endpoints https://${host}:${PORTS.etcd} --cacert ${TLS}/authorities.crt --cert ${TLS}/own.crt --key ${TLS}/own.key`;
}

export class Cluster {
  members = [];
  /** The members that were there when the cluster last converged, and so have its users. */
  #known = [];
  /** Former members whose `serve` has yet to exit. */
  leaving = [];
  /** Former members that are off, and still have their directories. */
  #dead = [];
  shardCount = 1;
  replicaCount = 2;
  /** A failover may leave the masters uneven, until the next change spreads them again. */
  hasFailedOver = false;
  /** All that it has had; the last is the current one. */
  secrets;
  /** The command that is running, as `{ machine, program }`. */
  running;
  /** Resolves when the fault that goes with this operation is over. */
  disturbance;
  /** The machine that this fault has struck. */
  struck;

  /** @param options further options of `serve` */
  constructor(site, options = "") {
    this.site = site;
    this.options = `${OPTIONS} ${options}`;
    const path = `${site.first[0].directory}/secret`;
    this.secrets = [Deno.readTextFileSync(path).trim()];
  }

  get spares() {
    const { first, spares } = this.site;
    const used = [...this.members, ...this.leaving, ...this.#dead];
    return [...first, ...spares].filter((one) => !used.includes(one));
  }

  get readyMembers() {
    return this.members.filter((one) => this.#known.includes(one));
  }

  /** The manual's command, for a list of machines. */
  serveCommand(listed, words = "") {
    const command = manual("serve --machines")
      .replace(/--machines \S+/, `--machines ${hostsOf(listed)}`);
    return `${command} ${this.options} ${words}`;
  }

  /** Gives a machine the file with the current secret. */
  handSecret(machine) {
    const path = `${machine.directory}/secret`;
    Deno.writeTextFileSync(path, `${this.secrets.at(-1)}\n`);
  }

  /** Starts the first three machines. */
  async found(shardCount = 1, command) {
    await startRelay(this.site);
    this.shardCount = shardCount;
    this.members = [...this.site.first];
    this.#known = [...this.members];
    const words = shardCount > 1 ? `--shards ${shardCount}` : "";
    for (const machine of this.members) {
      machine.serve(command ?? this.serveCommand(this.members, words));
    }
  }

  #patiently(check) {
    const progress = () =>
      this.members.flatMap(({ supervisor }) => supervisor.text.split("\n"))
        .filter((line) => !/^(Still w|W)aiting/.test(line)).length;
    return eventually(check, progress);
  }

  /**
   * Runs a command, and runs it again if a fault of its own machine has ended it.
   * @param done the refusal that shows the first run to have succeeded
   */
  async #change(machine, words, done) {
    const run = async () => {
      const program = machine.start(`exec bin/aikv-cluster ${words}`);
      this.running = { machine, program };
      await this.#patiently(() =>
        assert(program.code !== undefined, `${words} hangs:\n${program.text}`)
      );
      await program.read;
      this.running = undefined;
      return program;
    };
    let program = await run();
    if (program.code !== 0 && this.struck === machine) {
      await this.disturbance;
      await this.#patiently(() =>
        assert.match(machine.supervisor.text, /^Ready/m)
      );
      program = await run();
      if (done?.test(program.text)) return;
    }
    assert.equal(program.code, 0, `${words}:\n${program.text}`);
  }

  resize(machine, shardCount, replicaCount) {
    this.hasFailedOver = false;
    this.shardCount = shardCount;
    this.replicaCount = replicaCount ?? this.replicaCount;
    const words = replicaCount === undefined
      ? ""
      : `--replicas ${replicaCount}`;
    return this.#change(machine, `resize --shards ${shardCount} ${words}`);
  }

  /** Starts a new machine, whose list has itself and some others. */
  join(machine, listed = this.members, words) {
    this.hasFailedOver = false;
    this.handSecret(machine);
    machine.serve(this.serveCommand([...listed, machine], words));
    this.members = [...this.members, machine];
  }

  #drop(machine) {
    this.hasFailedOver = false;
    this.members = this.members.filter((one) => one !== machine);
    (machine.isLost ? this.#dead : this.leaving).push(machine);
  }

  /** Removes machines that are running, or have been lost. */
  remove(machine, ...removed) {
    for (const one of removed) this.#drop(one);
    return this.#change(
      machine,
      `remove-machine --machine ${hostsOf(removed)}`,
      /is not in the cluster, whose machines/,
    );
  }

  replace(old, machine) {
    this.#drop(old);
    this.join(machine, this.members, `--replace ${old.address}`);
  }

  /** A machine loses its disk and keeps its address. */
  async wipe(machine) {
    await machine.lose();
    machine.wipe();
    machine.reconnect();
    this.members = this.members.filter((one) => one !== machine);
    this.#known = this.readyMembers;
    this.join(machine);
  }

  async restart(machine) {
    this.hasFailedOver = false;
    const before = await eventually(() => this.#processIds());
    await this.#change(machine, "restart");
    await this.disturbance;
    const after = await eventually(() => this.#processIds());
    assert.deepEqual(after.filter((id) => before.includes(id)), []);
  }

  async #processIds() {
    const ids = [];
    for (const node of await this.nodes()) {
      const info = await ask(this.site, node, ["INFO", "server"]);
      ids.push(/^process_id:(\d+)/m.exec(info)[1]);
    }
    return ids;
  }

  /** Only `machine` gets the new file. The others keep the one that is being replaced. */
  async rotateSecret(machine) {
    for (const one of this.members) this.handSecret(one);
    const old = this.secrets.at(-1);
    const secret = crypto.getRandomValues(new Uint8Array(32)).toHex();
    Deno.writeTextFileSync(`${machine.directory}/new`, secret, { mode: 0o600 });
    const oldTls = `${this.site.directory}/tls-${this.secrets.length}`;
    await machine.run(`cp -rL ${TLS} ${oldTls}`);
    await this.#change(machine, "rotate-secret --secret-file new");
    this.secrets.push(secret);
    await this.disturbance;
    await this.converge();
    for (const node of await this.nodes()) {
      await ask(this.site, node, ["PING"], { login: nodeLogin(secret) });
      await assert.rejects(
        ask(this.site, node, ["PING"], { login: nodeLogin(old) }),
        /WRONGPASS/,
      );
    }
    const opened = await this.#portsOpenTo(machine, oldTls);
    assert.deepEqual(opened, [], "the old certificate is accepted");
    assert.deepEqual(
      await this.#portsOpenTo(machine, TLS),
      await this.#ports(),
    );
  }

  /** The ports between machines, as `HOST:PORT`. */
  async #ports() {
    const nodes = (await this.nodes()).map(({ host, port }) =>
      `${host}:${port + PORTS.nodes - PORTS.direct}`
    );
    const etcd = this.#etcdMachines.flatMap(({ address }) =>
      [PORTS.etcd, PORTS.etcdPeers].map((port) => `${address}:${port}`)
    );
    return [...nodes, ...etcd].sort();
  }

  /** Those that answer the holder of the certificate in a folder. */
  async #portsOpenTo(machine, folder) {
    const own = `--cert ${folder}/own.crt --key ${folder}/own.key`;
    const opened = [];
    for (const address of await this.#ports()) {
      const [host, port] = address.split(":");
      const { text } = await machine.run(
        port < PORTS.etcd
          ? `timeout 60 redis-cli --tls --insecure ${own} -h ${host} -p ${port} PING`
          : `curl -sk --http1.1 --noproxy '*' -m 60 ${own} https://${address}/version`,
      );
      if (/PONG|NOAUTH|etcdserver/.test(text)) opened.push(address);
    }
    return opened;
  }

  /** The machines that are not lost go on alone. */
  async takeOver(machine) {
    for (const other of this.members) if (other.isLost) this.#drop(other);
    await machine.until("bin/aikv-cluster take-over", /Nothing was changed/);
    await this.#change(machine, "take-over --accept-data-loss yes");
  }

  async #nodesText() {
    const address = { host: this.readyMembers[0].address, port: PORTS.direct };
    return await ask(this.site, address, ["CLUSTER", "NODES"]);
  }

  async nodes() {
    return parseNodes(await this.#nodesText());
  }

  get #etcdMachines() {
    return this.members.filter((one) =>
      one.processesLike(/^[^\0]*\betcd\0/).length > 0
    );
  }

  async #checkEtcd() {
    const [machine] = this.#etcdMachines;
    const { text } = await machine.run(
      `${etcdctl(machine.address)} member list`,
    );
    const voters = text.match(/[\d.]+(?=:\d+, https:\S+, false$)/gm) ?? [];
    const { length } = this.members;
    const count = length >= 5 ? 5 : Math.min(3, length);
    assert.equal(text.split("\n").length, count, `etcd's members:\n${text}`);
    assert.deepEqual(voters.sort(), hostsOf(this.#etcdMachines).sort(), text);
    await this.#checkSameHistory(machine, voters);
    for (const { address: host } of this.members) {
      const command = ["CONFIG", "GET", "cluster-store"];
      const store = `${await ask(
        this.site,
        { host, port: PORTS.direct },
        command,
      )}`;
      const unknown = voters.filter((one) => !store.includes(`${one}:`));
      assert.deepEqual(unknown, [], `${host} has ${store}`);
    }
  }

  /** Members that have diverged do not say so. */
  async #checkSameHistory(machine, voters) {
    const revisions = [];
    for (const host of voters) {
      const { text } = await machine.run(
        `${etcdctl(host)} get aikv-machines/plan -w fields`,
      );
      revisions.push(/"ModRevision" : (\d+)/.exec(text)?.[1]);
    }
    assert(
      revisions[0] && new Set(revisions).size === 1,
      `the plan has the revisions ${revisions}`,
    );
  }

  async #checkState() {
    const text = await this.#nodesText();
    try {
      checkPlacement(parseNodes(text), hostsOf(this.members), this);
    } catch (error) {
      assert.fail(`${error.message}\n${text}`);
    }
    await this.#checkEtcd();
    const status = await this.members.at(-1).run("bin/aikv-cluster status");
    assert.equal(status.code, 0, status.text);
  }

  /** Waits until the cluster is as it was told to be, and its former machines have stopped. */
  async converge() {
    const exited = () =>
      this.members.find(({ supervisor }) => supervisor.code !== undefined);
    await this.#patiently(async () => {
      if (exited()) return;
      for (const { address, supervisor } of this.members) {
        assert(/^Ready/m.test(supervisor.text), `${address} is not ready`);
      }
      await this.#checkState();
    });
    assert(!exited(), `serve has exited:\n${exited()?.supervisor.text}`);
    this.#known = [...this.members];
    for (const machine of this.leaving.splice(0)) await this.#retire(machine);
  }

  async #retire(machine) {
    await machine.supervisor.exit();
    const { code, text } = machine.supervisor;
    assert.equal(code, REMOVED_CODE, text);
    await eventually(() => assert.deepEqual(machine.processes, []));
    machine.wipe();
  }

  /** Makes spares of the dead machines. Some are first started as they were, and must exit. */
  async recycle(returns = () => true) {
    for (const machine of this.#dead.splice(0)) {
      machine.reconnect();
      if (returns()) {
        machine.serve();
        await this.#retire(machine);
      } else machine.wipe();
    }
  }

  /** While nothing is written, the copies of each shard become equal. */
  compareCopies() {
    return eventually(async () => {
      for (const shard of shardsOf(await this.nodes())) {
        const digests = await Promise.all(
          shard.map((node) => ask(this.site, node, ["DEBUG", "DIGEST"])),
        );
        assert.equal(new Set(digests).size, 1, JSON.stringify(shard));
      }
    });
  }
}
