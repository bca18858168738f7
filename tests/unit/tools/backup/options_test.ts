/** The command line of `aikv-backup`. */

import { strict as assert } from "node:assert";
import { parseRequest } from "../../../../src/tools/backup/options.ts";
import { UsageError } from "../../../../src/tools/follow/mod.ts";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";

function parse(line: string, environment: Record<string, string> = {}) {
  return parseRequest(line.split(" "), (name) => environment[name]);
}

const RESTORE = "restore --archive a --to host";
const MISTAKES = [
  ["restor", /Did you mean/i],
  ["run --archive a", /--from is missing/],
  ["list --archive a --keep 1d", /list has no option --keep/],
  ["list --archive a --archive b", /given twice/],
  ["prune --archive a --keep 7", /--keep must be a time/],
  ["run --archive a --from host --spool much", /--spool must be a size/],
  [`${RESTORE} --replace=no`, /takes no value/],
  [`${RESTORE} --time 14:02`, /--time must be/],
  [`${RESTORE} --time 2026-02-31T14:02Z`, /--time must be/],
  [`${RESTORE} --offset -1`, /--offset must be/],
  [`${RESTORE} --shard ab`, /only to --offset/],
  [`${RESTORE} --rdb a.rdb`, /cannot be combined/],
  [`${RESTORE} redis://:secret@host`, /^(?!.*secret)/],
  ["list --archive gs://bucket", /directory or s3:/],
  ["list --archive s3://bucket", /needs --endpoint/],
  [
    "list --archive s3://bucket --endpoint http://127.0.0.1:1",
    /AWS_ACCESS_KEY_ID/,
  ],
] as const;

Deno.test("a bad command line is refused with its reason", () => {
  for (const [line, message] of MISTAKES) {
    assert.throws(() => parse(line), { name: "UsageError", message }, line);
  }
});

Deno.test("a time is ISO 8601 or Unix seconds", () => {
  for (
    const time of [
      "2026-03-01T14:02Z",
      "2026-03-01T15:02:00.000+01:00",
      "1772373720",
    ]
  ) {
    const { options } = parse(`${RESTORE} --time ${time}`);
    assert.equal(options.timeMs, Date.UTC(2026, 2, 1, 14, 2), time);
  }
});

Deno.test("any mixture of arguments is parsed or refused", () => {
  const random = new SeededRandom(testSeed());
  for (let round = scaled(3000); round > 0; round--) {
    const characters = [...random.pick(MISTAKES)[0]];
    characters[random.integer(0, characters.length - 1)] = random.pick([
      ..." =-:/09%",
    ]);
    try {
      parse(characters.join(""));
    } catch (error) {
      assert(error instanceof UsageError, `${characters.join("")}: ${error}`);
    }
  }
});
