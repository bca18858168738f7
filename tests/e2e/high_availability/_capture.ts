/** A record of all that the machines send to each other, without the applications' traffic. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { until } from "../../_support/contents.ts";
import { Program, WAIT_MS } from "./_site.ts";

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

  /** Ends it, and fails if it shows any of the texts. A text sent in the clear proves that it would. */
  async assertHides(texts, [sender, receiver]) {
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
  async ports() {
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
