/** A record of all that the machines send to each other, without the applications' traffic. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { until } from "../../_support/contents.ts";
import { USER_PASSWORD, VALUE_MARK } from "./_application.ts";
import { nodeLogin } from "./_cluster.ts";
import { PORTS } from "./_connection.ts";
import { PASSWORD, Program, WAIT_MS } from "./_site.ts";

/** A machine has at most this many nodes here, at consecutive ports. */
const NODES_MAX = 10;

function isBetweenMachines(port) {
  return port === PORTS.etcd || port === PORTS.etcdPeers ||
    (port >= PORTS.nodes && port < PORTS.nodes + NODES_MAX);
}

export class Capture {
  #site;
  #path;
  #program;

  static async start(site) {
    const capture = new Capture(site);
    await capture.#program.says(/listening on/);
    return capture;
  }

  constructor(site) {
    this.#site = site;
    this.#path = `${site.directory}/capture`;
    this.#program = new Program(
      site.network.hubCommand,
      site.directory,
      `exec tcpdump -i hub -n -U -B 131072 -Z root -w capture not host ${site.applications.address}`,
    );
  }

  get #bytes() {
    return Buffer.from(Deno.readFileSync(this.#path).buffer);
  }

  /** Ends it, and fails if it shows a value, a password, one of the texts, or a port for clients. */
  async assertPrivate({ secrets, members }, texts = []) {
    const logins = secrets.flatMap((one) => [one, ...nodeLogin(one)]);
    await this.#assertHides(
      [VALUE_MARK, PASSWORD, USER_PASSWORD, ...logins, ...texts],
      members,
    );
    const others = (await this.#ports()).filter((one) =>
      !isBetweenMachines(one)
    );
    assert.deepEqual(others, [PORTS.clients], "only the control value's port");
  }

  /** A text sent in the clear proves that the capture would show the others. */
  async #assertHides(texts, [sender, receiver]) {
    const control = "a-control-value-in-clear-text";
    await sender.run(`redis-cli -h ${receiver.address} ECHO ${control}`);
    await until(
      "the capture shows the control value",
      () => this.#bytes.includes(control),
      WAIT_MS,
    );
    await this[Symbol.asyncDispose]();
    assert.match(this.#program.text, /^0 packets dropped by kernel/m);
    const bytes = this.#bytes;
    const found = texts.filter((text) => bytes.includes(text)).map((text) => {
      const at = bytes.indexOf(text);
      return bytes.toString("latin1", Math.max(0, at - 100), at + 100);
    });
    assert.deepEqual(found, []);
  }

  /** The port of each connection that was attempted, in order. */
  async #ports() {
    const { text } = await this.#site.applications
      .run(`tcpdump -n -q -r ${this.#path} 'tcp[tcpflags] == tcp-syn'`);
    return text.match(/(?<=> [\d.]+\.)\d+(?=:)/g).map(Number);
  }

  async [Symbol.asyncDispose]() {
    const { code, pid } = this.#program;
    if (code === undefined) Deno.kill(pid, "SIGINT");
    await this.#program.exit();
  }
}
