/** The cost of a write to a document with an indexed vector, the merges that it causes included. */

import { Buffer } from "node:buffer";
import type { Measured } from "../../runner/results.ts";
import { alternate } from "../../runner/rounds.ts";
import type { Run } from "../../runner/suite.ts";
import { temporaryDirectory } from "../../servers/process.ts";
import { fashionImages, PIXELS } from "./datasets.ts";
import { buildsOf, type Command, SearchServer } from "./sides.ts";
import { definitionOf } from "./vector_sides.ts";

const DOCUMENTS = 10_000;
const ROUND_WRITES = 5000;
/** A prime, by which successive writes are spread over all documents. */
const STRIDE = 7919;
const KINDS = [
  ["n", "updates: a number beside the vector"],
  ["vector", "updates: the vector"],
] as const;

/** The rows of the case `updates` of the suite `search-servers`. */
export async function measureUpdates(run: Run): Promise<Measured[]> {
  const [count, roundWrites] = [DOCUMENTS, ROUND_WRITES].map(run.scaled);
  const { buffer } = fashionImages(count + run.rounds * roundWrites, 0);
  const sides = [];
  for (const program of buildsOf(run)) {
    const server = run.stack.use(
      await SearchServer.start(program, await temporaryDirectory(run.stack)),
    );
    let [writeCount, imageCount] = [0, 0];
    const values = {
      n: () => writeCount,
      vector: () => Buffer.from(buffer, 4 * PIXELS * imageCount++, 4 * PIXELS),
    };
    const write = (
      field: keyof typeof values,
      length: number,
    ): Promise<number> =>
      server.timedWithMerges(
        Array.from(
          { length },
          (): Command => [
            "HSET",
            writeCount++ * STRIDE % count,
            field,
            values[field](),
          ],
        ),
        length,
      );
    await server.client.call(
      "FT.CREATE",
      ...definitionOf({ dimension: PIXELS, metric: "L2" }).split(" "),
    );
    await write("vector", count);
    sides.push({ ...program, write });
  }
  // The kinds do not alternate, because a merge would then collect the other kind's garbage.
  const rows: Measured[] = [];
  for (const [field, label] of KINDS) {
    rows.push(
      ...await alternate(
        sides,
        run.rounds,
        async ({ write }) => ({
          [label]: { cpuUs: await write(field, roundWrites) },
        }),
      ),
    );
  }
  return rows;
}
