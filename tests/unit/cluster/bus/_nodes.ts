/** Nodes that have links and nothing else, on machines of a simulated world. */

import { strict as assert } from "node:assert";
import { toBytes } from "../../../../src/base/byte_string.ts";
import type { Network } from "../../../../src/base/interfaces.ts";
import { Links } from "../../../../src/cluster/bus/links.ts";
import type { Machine, World } from "../../../_support/simulation/mod.ts";
import { Actor } from "../../../_support/simulation/time.ts";

export const BUS_PORT = 16379;
export const TIMEOUT_MS = 1000;

/** A node of a simulated cluster. */
export class Node {
  readonly name: string;
  readonly machine: Machine;
  readonly log: string[] = [];
  timeoutMs = TIMEOUT_MS;
  actor = new Actor();
  network!: Network;
  links!: Links;
  readonly #world: World;
  readonly #secret: string;

  constructor(world: World, index: number, secret = "a secret of many bytes") {
    this.#world = world;
    this.#secret = secret;
    this.name = String(index).padStart(40, "0");
    this.machine = world.network.add(`node-${index}`);
    this.start();
  }

  /** Starts a process; the one before it must have ended. */
  start(): void {
    this.actor = new Actor();
    const world = this.#world;
    const { time } = world;
    const random = world.random.fork();
    this.network = world.network.of(this.machine, this.actor);
    const note = (message: string) =>
      this.log.push(`${time.nowMs.toFixed(1)} ${message}`);
    const links = new Links({
      self: { node: this.name, run: String(random.nextUint32()) },
      secret: () => toBytes(this.#secret),
      random: {
        fill: (bytes) => bytes.set(random.bytes(bytes.length)),
        fraction: () => random.nextUint32() / 2 ** 32,
      },
      clock: { nowMs: () => time.nowMs, monotonicMs: () => time.nowMs },
      log: { verbose: note, warning: note },
      connect: (node, timeoutMs) =>
        this.network.connect({
          kind: "tcp",
          host: `node-${Number(node)}`,
          port: BUS_PORT,
        }, timeoutMs),
      timeoutMs: () => this.timeoutMs,
    });
    this.links = links;
    this.network.listen(
      { kind: "tcp", host: "0.0.0.0", port: BUS_PORT, backlog: 0 },
      {
        onStream: (stream) => links.admit(stream),
        keepAlive: () => true,
        onFailure: (error) => assert.fail(error),
        onRefused: (reason) => assert.fail(reason),
      },
    );
  }

  /** As kill -9. */
  kill(): void {
    this.actor.isAlive = false;
    this.#world.network.end(this.machine, this.actor, true);
  }
}
