/** `TS.MREVRANGE … EMPTY … GROUPBY` filled the gaps of `first` instead of those of `last`. */

import { strict as assert } from "node:assert";
import { run, serverTest } from "../unit/search/catalog/_server.ts";

const AGGREGATORS =
  "first last min max sum avg range count countnan countall std.p std.s var.p var.s twa";

serverTest(
  "reverse groups are the forward ones, newest first",
  async (server) => {
    const rows = async (command, options) =>
      (await run(
        server,
        `${command} ${options} FILTER g=x GROUPBY g REDUCE sum`,
      ))[0][2]
        .map(([time, value]) => [time, Number(Number(value).toFixed(9))]);
    await run(server, "TS.CREATE a LABELS g x");
    await run(server, "TS.MADD a 11 1 a 12 2 a 41 3 a 42 4");
    assert.deepEqual(
      await rows("TS.MREVRANGE", "- + AGGREGATION last 10 EMPTY"),
      [[40, 4], [30, 2], [20, 2], [10, 2]],
    );
    await run(server, "TS.CREATE b LABELS g x");
    await run(
      server,
      "TS.MADD b 1 nan b 25 5 b 26 6 b 55 nan b 81 7 b 82 nan b 105 nan",
    );
    for (const name of AGGREGATORS.split(" ")) {
      for (
        const range of [
          "- +",
          "13 70",
          "0 200 ALIGN 3",
          "- + FILTER_BY_VALUE 2 5",
        ]
      ) {
        for (const empty of ["", " EMPTY", " BUCKETTIMESTAMP + EMPTY"]) {
          const options = `${range} AGGREGATION ${name} 10${empty}`;
          const expected = (await rows("TS.MRANGE", options)).reverse();
          for (const count of [1, 4, 100]) {
            assert.deepEqual(
              [
                options,
                await rows("TS.MREVRANGE", `${options} COUNT ${count}`),
              ],
              [options, expected.slice(0, count)],
            );
          }
        }
      }
    }
  },
);

serverTest(
  "twa reaches half an interval beyond the outer samples, in both directions",
  async (server) => {
    await run(server, "TS.CREATE a");
    await run(
      server,
      "TS.MADD a 5 nan a 25 nan a 31 2 a 39 4 a 45 nan a 75 nan",
    );
    const expected = [[0, "NaN"], [20, "2"], [30, "3"], [40, "4"], [70, "NaN"]];
    const query = "a - + AGGREGATION twa 10 EMPTY";
    assert.deepEqual(await run(server, `TS.RANGE ${query}`), expected);
    assert.deepEqual(
      await run(server, `TS.REVRANGE ${query}`),
      expected.reverse(),
    );
  },
);
