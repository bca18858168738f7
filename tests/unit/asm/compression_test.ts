/** The dictionary codec: round trips of generated values, and fuzzing of its decoder. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { Core } from "../../../src/core/mod.ts";
import { scaled, type SeededRandom } from "../../_support/mod.ts";
import type { World } from "../../_support/simulation/mod.ts";
import { checkedWorld } from "../../property/_tiers.ts";
import { times } from "../types/suite/_fixture.ts";
import { pipeline } from "../types/suite/_simulated.ts";

const VALUE_BYTES_MAX = 200_000;
const GUARD = Buffer.alloc(64, 0xa5);

/** A core with a dictionary, and two buffers in it. */
class Codec {
  readonly #core: Core;
  readonly #from: number;
  readonly #to: number;

  constructor(core: Core) {
    assert(core.x.tierDictionaries() > 0);
    this.#core = core;
    this.#from = core.x.alloc(4 * VALUE_BYTES_MAX);
    this.#to = core.x.alloc(4 * VALUE_BYTES_MAX) + GUARD.length;
  }

  #output(length: number, offset: number = 0): Buffer {
    return Buffer.from(
      this.#core.u8.slice(this.#to + offset, this.#to + offset + length),
    );
  }

  /** Empty if the result needs more than `room`. */
  encode(plain: Buffer, room: number = 3 * plain.length + 8): Buffer {
    const { u8, x } = this.#core;
    u8.set(plain, this.#from);
    u8.set(GUARD, this.#to + room + 32);
    const length = x.tierEncode(this.#from, plain.length, this.#to, room);
    assert.deepEqual(this.#output(GUARD.length, room + 32), GUARD);
    assert(length <= room);
    return this.#output(length);
  }

  /** Undefined if the input is refused. Fails if a byte outside the target changes. */
  decode(packed: Buffer, length: number): Buffer | undefined {
    const { u8, x } = this.#core;
    u8.set(packed, this.#from);
    const guards = [-GUARD.length, length];
    for (const offset of guards) u8.set(GUARD, this.#to + offset);
    const isValid = x.tierDecode(this.#from, packed.length, this.#to, length);
    for (const offset of guards) {
      assert.deepEqual(this.#output(GUARD.length, offset), GUARD);
    }
    return isValid ? this.#output(length) : undefined;
  }
}

function hexDigits(random: SeededRandom, count: number): Buffer {
  const text = Buffer.from(random.bytes(count)).toString("hex");
  return Buffer.from(text.slice(0, count));
}

/** Values of known phrases, digits, noise, runs and repeats of themselves. */
function valuesOf(random: SeededRandom): (bytes: number) => Buffer {
  const phrases = times(
    50,
    () =>
      Buffer.from(
        times(random.integer(4, 90), () => random.pick([..."etaoin Sh,"])).join(
          "",
        ),
      ),
  );
  return (bytes) => {
    const value = Buffer.alloc(bytes);
    for (let at = 0; at < bytes;) {
      const start = random.integer(0, at);
      const piece = random.pickWeighted<() => Buffer>([
        [20, () => random.pick(phrases)],
        [2, () => Buffer.from(Buffer.from(random.bytes(16)).toString("hex"))],
        [2, () => hexDigits(random, random.integer(1, 200))],
        [1, () => Buffer.from(random.bytes(random.integer(1, 40)))],
        [
          1,
          () =>
            Buffer.alloc(
              random.integer(1, bytes >> 1 | 1),
              random.bytes(random.integer(1, 20)),
            ),
        ],
        [1, () => value.subarray(start, random.integer(start, at))],
      ])();
      at += piece.copy(value, at);
    }
    return value;
  };
}

/** The dictionaries of the smallest sample and of a usual one. */
const SETTINGS = {
  small: "first-tier-size 1",
  large: "first-tier-size 0\nmaxmemory 3mb",
};

async function start(world: World, settings: string) {
  const node = await world.start(
    "node",
    `maxmemory-compression yes\n${settings}`,
  );
  const value = valuesOf(world.random);
  for (let n = 0; node.server!.core.x.tierDictionaries() === 0; n++) {
    assert(n < 1000, "no dictionary was learned");
    await pipeline(
      node,
      times(20, (i) => ["SET", `${n}:${i}`, value(900).toString("latin1")]),
    );
  }
  return { codec: new Codec(node.server!.core), value };
}

for (const [size, settings] of Object.entries(SETTINGS)) {
  checkedWorld(
    `values of any length survive compression with a ${size} dictionary`,
    async (world) => {
      const { codec, value } = await start(world, settings);
      const { random } = world;
      const lengths = [
        ...times(300, (n) => n + 1),
        ...times(scaled(300), () => random.integer(1, 5000)),
        ...times(10, () => VALUE_BYTES_MAX),
      ];
      for (
        const plain of [
          ...lengths.map(value),
          ...times(200, (n) => hexDigits(random, n + 1)),
          // The neighbors of the digits in ASCII end a run.
          ...[..."/:`gAF"].map((other) =>
            hexDigits(random, 60).fill(other, 20, 21)
          ),
          Buffer.alloc(VALUE_BYTES_MAX),
          Buffer.from(random.bytes(70_000)),
        ]
      ) {
        const packed = codec.encode(plain);
        assert(
          codec.decode(packed, plain.length)?.equals(plain),
          `${plain.length} bytes differ`,
        );
        assert.equal(codec.encode(plain, packed.length >> 2).length, 0);
      }
    },
  );

  checkedWorld(
    `the decoder of a ${size} dictionary stays within its target, whatever the input`,
    async (world) => {
      const { codec, value } = await start(world, settings);
      const { random } = world;
      for (let round = 0; round < scaled(3000); round++) {
        const plain = value(random.integer(30, 2000));
        const packed = codec.encode(plain);
        assert.equal(
          codec.decode(packed.subarray(0, -1), plain.length),
          undefined,
        );
        for (let flips = random.integer(1, 4); flips > 0; flips--) {
          packed[random.integer(0, packed.length - 1)] ^= 1 <<
            random.integer(0, 7);
        }
        codec.decode(packed, plain.length);
        codec.decode(
          Buffer.from(random.bytes(random.integer(0, 300))),
          random.integer(0, 3000),
        );
      }
    },
  );
}
