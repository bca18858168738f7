/** The integer options of filters were refused in the words of Redis's own options, not of its module. */

import { checkFacts } from "../unit/commands/reply_facts.ts";

const refusal = (
  name: string,
  value: string,
  why: string,
): [string, string] => [
  `CONFIG SET ${name} ${value}`,
  `-ERR CONFIG SET failed (possibly related to argument '${name}') - ${why}`,
];

checkFacts(
  "the bf and cf options name themselves and their range",
  [
    refusal("bf-initial-size", "x", "Invalid value for `bf-initial-size`"),
    refusal(
      "bf-expansion-factor",
      "-1",
      "Value for `bf-expansion-factor` must be in the range [0, 32768]",
    ),
    refusal(
      "cf-bucket-size",
      "256",
      "Value for `cf-bucket-size` must be in the range [1, 255]",
    ),
  ],
  [],
);
