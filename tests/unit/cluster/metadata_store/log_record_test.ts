import { strict as assert } from "node:assert";
import {
  decodeLines,
  encodeImage,
  encodeProposal,
  imageOf,
  type Proposal,
} from "../../../../src/cluster/metadata_store/files/log_record.ts";
import { SeededRandom, testSeed } from "../../../_support/random.ts";

const LINES = 200;

/** Reads bytes as they become more, at random lengths. */
function readInPieces(bytes: Uint8Array, random: SeededRandom): unknown[] {
  const records: unknown[] = [];
  let taken = 0;
  for (let end = 0; end < bytes.length;) {
    end = Math.min(bytes.length, end + random.integer(1, 300));
    const part = decodeLines(bytes.subarray(taken, end));
    records.push(...part.records);
    taken += part.byteCount;
  }
  return records;
}

/**
 * Processes that are killed leave beginnings of lines. The rest of one may follow
 * later, behind a line of another process, where it means nothing.
 */
Deno.test("lines of a log are the same for whoever reads them, and whenever", () => {
  const random = new SeededRandom(testSeed());
  const pieces: Uint8Array[] = [];
  const whole: string[] = [];
  let rest = new Uint8Array(0);
  for (let count = 0; count < LINES; count++) {
    const text = "ü\n🦊".repeat(random.integer(0, 9));
    const wish = { end: `${count}${text}` };
    const line = encodeProposal({ id: String(count), known: 1, wish });
    if (random.chance(0.3)) {
      const cut = random.integer(1, line.length - 1);
      pieces.push(line.subarray(0, cut));
      if (random.chance(0.5)) rest = line.slice(cut);
    } else {
      pieces.push(line);
      whole.push(String(count));
      if (random.chance(0.5)) pieces.push(rest);
      rest = new Uint8Array(0);
    }
  }
  const bytes = new Uint8Array(pieces.flatMap((piece) => [...piece]));
  const idsOf = (records: readonly unknown[]) =>
    records.map((record) => (record as { id: string }).id);
  assert.deepEqual(idsOf(decodeLines(bytes).records), whole);
  for (let tries = 0; tries < 20; tries++) {
    assert.deepEqual(idsOf(readInPieces(bytes, random)), whole);
  }
});

const IMAGE = {
  revision: 2,
  items: [{ key: "a", value: "ä", revision: 2, leaseId: "one" }],
  leases: [{ id: "one", ttlMs: 2000 }],
};

const PROPOSALS: readonly Proposal[] = [
  {
    transaction: {
      conditions: [{ key: "a", revision: 2 }, { key: "b", value: "x" }],
      changes: [
        { key: "a", value: null },
        { key: "b", value: "y", lease: { id: "one" } },
      ],
    },
  },
  { begin: { id: "two", ttlMs: 1000 } },
  { end: "one" },
  { seal: true },
];

/** Written by the first version that had this format. */
const LOG = `
70a248171ca7f716 127 {"version":1,"revision":2,"items":[{"key":"a","value":"ä","revision":2,"leaseId":"one"}],"leases":[{"id":"one","ttlMs":2000}]}
6bee5a1c96ac0459 191 {"id":"0","known":2,"wish":{"transaction":{"conditions":[{"key":"a","revision":2},{"key":"b","value":"x"}],"changes":[{"key":"a","value":null},{"key":"b","value":"y","lease":{"id":"one"}}]}}}
19ac0fb588d2b0a9 63 {"id":"1","known":2,"wish":{"begin":{"id":"two","ttlMs":1000}}}
04b355490bb3d51f 41 {"id":"2","known":2,"wish":{"end":"one"}}
600eee2246e29933 41 {"id":"3","known":2,"wish":{"seal":true}}`;

Deno.test("a log of format 1 is written and read as docs/internals/formats/cluster-store.md says", () => {
  const records = PROPOSALS.map((wish, index) => ({
    id: String(index),
    known: 2,
    wish,
  }));
  const lines = [encodeImage(IMAGE), ...records.map(encodeProposal)];
  const decoder = new TextDecoder();
  assert.equal(lines.map((line) => decoder.decode(line)).join(""), LOG);
  const read = decodeLines(new TextEncoder().encode(LOG)).records;
  assert.deepEqual(imageOf(read[0]), IMAGE);
  assert.deepEqual(read.slice(1), records);
});
