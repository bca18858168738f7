/** The command line of `aikv-backup`. */

import { strict as assert } from "node:assert";
import { parseRequest } from "../../../../src/tools/backup/options.ts";
import { parsePointMs } from "../../../../src/tools/backup/point_time.ts";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { UsageError } from "../../../../src/base/tool_options.ts";

const NOW_MS = Date.UTC(2026, 2, 1, 14, 30);

function parse(line: string, environment: Record<string, string> = {}) {
  return parseRequest(line.split(" "), (name) => environment[name], NOW_MS);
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
  [`${RESTORE} --time 14:62`, /--time must be/],
  [`${RESTORE} --time 2:02pm`, /--time must be/],
  [`${RESTORE} --time 14:02CET`, /--time must be/],
  [`${RESTORE} --time 2026-02-31T14:02Z`, /--time must be/],
  [`${RESTORE} --offset -1`, /--offset must be/],
  [`${RESTORE} --shard ab`, /only to --offset/],
  [`${RESTORE} --rdb a.rdb`, /cannot be combined/],
  [`${RESTORE} redis://:secret@host`, /^(?!.*secret)/],
  ["list --archive gs://bucket", /directory or s3:/],
  ["list --archive S3://bucket", /directory or s3:/],
  ["list --archive s3://bucket --endpoint localhost:1", /must be a URL/],
  ["list --archive a --retry-for 1m", /only to an archive at s3:/],
  ["list --archive a --cacert ca", /only to an archive at s3:/],
] as const;

Deno.test("a bad command line is refused with its reason", () => {
  for (const [line, message] of MISTAKES) {
    assert.throws(() => parse(line), { name: "UsageError", message }, line);
  }
  assert.throws(
    () => parse("list --archive s3://bucket", { AWS_ACCESS_KEY_ID: "a" }),
    /needs both/,
  );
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

Deno.test("a time may lack its date and its zone, unless the clocks change then", () => {
  const HOUR_MS = 3_600_000;
  const isSummer = (timeMs: number) =>
    timeMs >= Date.UTC(2026, 2, 29, 1) && timeMs < Date.UTC(2026, 9, 25, 1);
  const berlin = (timeMs: number) => (isSummer(timeMs) ? 2 : 1) * HOUR_MS;
  const read = (text: string) =>
    new Date(parsePointMs(text, NOW_MS, berlin)).toISOString();
  for (
    const text of [
      "15:02",
      "14:02Z",
      "9:02 -0500",
      "01:02+11",
      "2026-03-01 15:02",
      "2026-03-01 14:02:00 UTC",
      "2026-03-01T19:32:00+0530",
      "2026-03-01 15:02:00.000999+01",
    ]
  ) assert.equal(read(text), "2026-03-01T14:02:00.000Z", text);
  assert.equal(read("2026-10-25 03:00"), "2026-10-25T02:00:00.000Z");
  for (const text of ["2026-03-29 02:30", "2026-10-25 02:30"]) {
    assert.throws(() => read(text), /change of the local clocks/);
  }
});
