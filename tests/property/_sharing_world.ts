/** Processes that share a directory, in virtual time. Their messages pass through the codec. */

import { decode, encode } from "../../src/sharing/codec.ts";
import { Backlog } from "../../src/sharing/backlog.ts";
import { Member } from "../../src/sharing/member.ts";
import { Owner } from "../../src/sharing/owner.ts";
import { firstSettings } from "../../src/sharing/settings.ts";
import { Actor, VirtualTime } from "../_support/simulation/time.ts";
import { ListBackend } from "./_sharing_backend.ts";

export class SharingWorld {
  time = new VirtualTime();
  log = [];
  /** The process that has the lock. */
  holder = undefined;
  ownerCount = 0;
  /** The chance that a write of the log ends its process: after it, or in the middle of it. */
  chances = { afterWrite: 0, inWrite: 0 };
  /** What a killed process has sent last may be lost, as between tabs. A socket delivers it. */
  isLossy = false;

  constructor(random) {
    this.random = random;
  }

  /** Mostly short, and now and then long. */
  delayMs(usualMs) {
    const factor = this.random.chance(0.02) ? 30 : 1;
    return this.random.integer(0, 100) / 100 * usualMs * factor;
  }
}

export class SharingProcess {
  actor = new Actor();
  isClosed = false;
  /** The ends of its streams. */
  #ends = new Set();

  constructor(world) {
    const { time } = world;
    this.world = world;
    this.setTimer = (run, delayMs) => {
      const task = time.schedule(delayMs, this.actor, run);
      return () => void (task.isCancelled = true);
    };
    this.member = new Member({
      name: "data",
      demands: {},
      presence: "",
      timeoutMs: 30_000,
      slowdown: () => 1,
      unsharedMs: 2000,
      setTimer: this.setTimer,
      monotonicMs: () => time.nowMs,
      search: (inherited, waitedMs, done) =>
        this.after(3, () => done(this.#search(inherited, waitedMs))),
      onJoined() {},
      onClosed: () => this.isClosed = true,
    });
  }

  after(usualMs, run) {
    this.setTimer(run, this.world.delayMs(usualMs));
  }

  #search(inherited, waitedMs) {
    const { world } = this;
    const { holder } = world;
    if (holder?.isListening) return this.#connect(holder, "other");
    const mayOwn = inherited || world.ownerCount === 0 || waitedMs >= 3000;
    if (holder || !mayOwn) {
      return { kind: "nobody", address: `${world.ownerCount}` };
    }
    this.#own(inherited);
    return this.#connect(this, "own");
  }

  #own(inherited) {
    const { world } = this;
    const id = `${++world.ownerCount}`;
    const owner = this.owner = new Owner({
      id,
      settings: inherited ?? firstSettings(id, "{}"),
      graceMs: 3000,
      setTimer: this.setTimer,
      defer: (run) => this.setTimer(run, 0),
      onMembers() {},
    });
    [world.holder, this.isListening] = [this, true];
    const host = {
      log: world.log,
      after: (usualMs, run) => this.after(usualMs, run),
      mayTear: (write) => {
        const { random, chances } = world;
        write.isTorn = random.chance(chances.inWrite);
        if (write.isTorn || random.chance(chances.afterWrite)) this.kill();
        return !this.actor.isAlive;
      },
      close: () => {
        this.isListening = false;
        this.after(5, () => {
          world.holder = undefined;
          owner.release(undefined);
        });
      },
    };
    this.after(20, () => owner.open(new ListBackend(owner, host)));
  }

  /** One direction of a stream. */
  #pipe(to, onMessage, onEnd) {
    const { time, random } = this.world;
    let [dueMs, isCut] = [0, false];
    const deliver = (run) => {
      dueMs = Math.max(dueMs, time.nowMs + this.world.delayMs(1)) + 1e-6;
      time.schedule(dueMs - time.nowMs, to.actor, run);
    };
    const end = () => this.#ends.delete(end) && deliver(onEnd);
    this.#ends.add(end);
    const send = (message) => {
      if (!this.#ends.has(end)) return;
      const frame = encode(message);
      deliver(() => {
        isCut ||= this.world.isLossy && !this.actor.isAlive &&
          random.chance(0.5);
        if (!isCut) onMessage(decode(frame));
      });
    };
    return { send, end };
  }

  #connect(holder, kind) {
    const { owner } = holder;
    let listeners = [];
    const up = this.#pipe(
      holder,
      (message) => peer.isClosed || owner.receive(peer, message),
      () => owner.onLost(peer),
    );
    const down = holder.#pipe(
      this,
      (message) => listeners[0]?.(message),
      () => listeners[1]?.(),
    );
    const peer = {
      kind,
      send: down.send,
      backlog: new Backlog(),
      close: () => void (peer.isClosed = true, down.end()),
    };
    const port = {
      listen: (...given) => void (listeners = given),
      send: up.send,
      close: () => void (listeners = [], up.end()),
    };
    return { kind: "port", port };
  }

  kill() {
    this.actor.isAlive = false;
    if (this.world.holder === this) this.world.holder = undefined;
    for (const end of [...this.#ends]) end();
  }
}
