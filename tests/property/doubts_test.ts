/**
 * Keys in doubt, in a small world: a source that runs commands, a target that is sent
 * them one by one, connections that break with some of them run, keys that expire at
 * the target alone, masters that lose their latest writes. In the end both have the same.
 */

import { strict as assert } from "node:assert";
import type { KeyUse } from "../../src/tools/follow/cluster/source/command_kinds.ts";
import {
  type DoubtfulKey,
  Doubts,
} from "../../src/tools/follow/cluster/shard/doubts.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";

const ROUNDS = scaled(1500, "AIKV_PROPERTY_ROUNDS");
const STEPS = 200;
const SLOTS = 2;
const KEYS_A_SLOT = 4;

type Data = Map<string, string>;

interface Command {
  readonly uses: readonly KeyUse[];
  readonly isAbsolute: boolean;
  run(data: Data): void;
}

/** Something on its way to the target: a command of the stream, or a copy of a key. */
type Sent =
  | { readonly command: Command; readonly copy?: undefined }
  | { readonly copy: DoubtfulKey; readonly value: string | undefined };

function put(data: Data, id: string, value: string | undefined): void {
  if (value === undefined) data.delete(id);
  else data.set(id, value);
}

class World {
  readonly #random: SeededRandom;
  readonly #source: Data = new Map();
  readonly #target: Data = new Map();
  /** The source's stream: a command an offset. */
  #stream: { readonly command: Command; readonly before: Data }[] = [];
  /** Offsets of the latest copies of keys. */
  readonly #copied = new Map<string, number>();
  readonly #doubts = new Doubts();
  #position = 0;
  #onTheWay: Sent[] = [];

  constructor(random: SeededRandom) {
    this.#random = random;
    for (let i = 0; i < 20; i++) this.write();
    this.#target.set("0:extra", "left from before");
    this.#position = this.#stream.length;
    this.#doubts.own(new Set(Array.from({ length: SLOTS }, (_, slot) => slot)));
  }

  #key(slot: number): string {
    return `${slot}:${this.#random.integer(1, KEYS_A_SLOT)}`;
  }

  #command(): Command {
    const random = this.#random;
    const slot = random.integer(0, SLOTS - 1);
    const [a, b] = [this.#key(slot), this.#key(slot)];
    const written = { id: a, slot, isWritten: true };
    const value = String(random.integer(0, 9));
    switch (random.integer(0, 4)) {
      case 0:
        return {
          uses: [written],
          isAbsolute: true,
          run: (data) => void data.set(a, value),
        };
      case 1:
        return {
          uses: [written],
          isAbsolute: true,
          run: (data) => void data.delete(a),
        };
      case 2:
        return {
          uses: [written, { id: b, slot, isWritten: false }],
          isAbsolute: false,
          run: (data) => put(data, a, data.get(b)),
        };
      default:
        return {
          uses: [written],
          isAbsolute: false,
          run: (data) => void data.set(a, (data.get(a) ?? "") + value),
        };
    }
  }

  /** A client writes to the source. */
  write(): void {
    const command = this.#command();
    this.#stream.push({ command, before: new Map(this.#source) });
    command.run(this.#source);
  }

  /** The next command of the stream is dealt with. */
  dispatch(): void {
    const next = this.#stream[this.#position];
    if (next === undefined) return;
    const { command } = next;
    this.#position++;
    const isSent = this.#doubts.judge(
      command.uses,
      this.#position,
      command.isAbsolute,
    );
    if (isSent) this.#onTheWay.push({ command });
    this.#doubts.pass(this.#position);
  }

  #run(sent: Sent): void {
    if (sent.copy === undefined) sent.command.run(this.#target);
    else put(this.#target, sent.copy.id, sent.value);
  }

  /** The target runs and answers what is first on its way. */
  answer(): void {
    const sent = this.#onTheWay.shift();
    if (sent === undefined) return;
    this.#run(sent);
    if (sent.copy !== undefined) return;
    this.#doubts.confirm(sent.command.uses, sent.command.isAbsolute);
  }

  /** The connection breaks: nobody knows how much of what was sent has been run. */
  breakLink(): void {
    const lost = this.#onTheWay;
    this.#onTheWay = [];
    const run = this.#random.integer(0, lost.length);
    for (const sent of lost.slice(0, run)) this.#run(sent);
    for (const sent of lost) {
      if (sent.copy !== undefined) {
        this.#doubts.addKey(sent.copy.slot, sent.copy.id);
      } else {
        for (const { slot, id, isWritten } of sent.command.uses) {
          if (isWritten) this.#doubts.addKey(slot, id);
        }
      }
    }
  }

  /** A key expires at the target, which says so. */
  expire(): void {
    const slot = this.#random.integer(0, SLOTS - 1);
    const id = this.#key(slot);
    if (this.#target.delete(id)) this.#doubts.addKey(slot, id);
  }

  /**
   * While the target cannot be reached, a key expires there that the source has given
   * more time, as the stream would tell.
   */
  expireSilently(): void {
    this.breakLink();
    for (let at = this.#position; at < this.#stream.length; at++) {
      const [{ id }] = this.#stream[at].command.uses;
      // A copy from later has the new time already.
      if ((this.#copied.get(id) ?? 0) > at) continue;
      this.#target.delete(id);
      break;
    }
    for (let slot = 0; slot < SLOTS; slot++) {
      this.#doubts.distrust(slot, this.#stream.length);
    }
  }

  /** The target's node may have lost something. */
  fail(): void {
    const slot = this.#random.integer(0, SLOTS - 1);
    this.#target.delete(this.#key(slot));
    this.#doubts.addSlot(slot);
  }

  /** A replica becomes the source's master, which has not all of the stream. */
  failOver(): void {
    const end = this.#random.integer(this.#position, this.#stream.length);
    const lost = this.#stream[end];
    if (lost !== undefined) {
      this.#source.clear();
      for (const [id, value] of lost.before) this.#source.set(id, value);
      this.#stream = this.#stream.slice(0, end);
    }
    this.#doubts.retract(end);
    for (const [id, offset] of this.#copied) {
      if (offset > end) this.#copied.delete(id);
    }
  }

  /** Some keys in doubt are copied. */
  copy(keysMax: number): void {
    while (this.#onTheWay.some(({ copy }) => copy === undefined)) this.answer();
    const offset = this.#stream.length;
    for (const slot of [...this.#doubts.slots()]) {
      // The target is asked behind all that was sent before.
      while (this.#onTheWay.length > 0) this.answer();
      const ids = [...this.#source.keys(), ...this.#target.keys()]
        .filter((id) => id.startsWith(`${slot}:`));
      this.#doubts.list(slot, offset, ids);
    }
    for (let i = 0; i < keysMax; i++) {
      const key = this.#doubts.take(0);
      if (key === undefined) return;
      const value = this.#source.get(key.id);
      this.#doubts.settle(key, offset);
      this.#copied.set(key.id, offset);
      this.#onTheWay.push({ copy: key, value });
    }
  }

  /** Nothing goes wrong any more. */
  settle(): void {
    while (this.#position < this.#stream.length) this.dispatch();
    this.copy(Infinity);
    while (this.#onTheWay.length > 0) this.answer();
    this.#doubts.pass(this.#position);
  }

  check(): void {
    const sorted = (data: Data) => [...data].sort();
    assert.deepEqual(sorted(this.#target), sorted(this.#source));
    assert.equal(this.#doubts.keyCount, 0);
    for (let slot = 0; slot < SLOTS; slot++) {
      assert.equal(this.#doubts.concerns(slot), false, "something is left");
    }
  }
}

Deno.test("whatever goes wrong, copies of keys in doubt make the target like the source", () => {
  const random = new SeededRandom(testSeed());
  for (let round = 0; round < ROUNDS; round++) {
    const { seed } = random.fork();
    const choices = new SeededRandom(seed);
    const world = new World(choices);
    try {
      for (let step = 0; step < STEPS; step++) {
        choices.pickWeighted([
          [30, () => world.write()],
          [30, () => world.dispatch()],
          [20, () => world.answer()],
          [4, () => world.copy(choices.integer(1, 6))],
          [2, () => world.breakLink()],
          [2, () => world.expire()],
          [1, () => world.expireSilently()],
          [1, () => world.fail()],
          [1, () => world.failOver()],
        ])();
      }
      world.settle();
      world.check();
    } catch (error) {
      throw new Error(`seed ${seed}`, { cause: error });
    }
  }
});
