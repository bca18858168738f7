/** Random calls of any command, made from the argument specs in the command table. */

import type { CommandEntry } from "../../src/framework/entries.ts";
import type { ArgumentSpec } from "../../src/framework/spec.ts";
import { randomCondition } from "../property/_search_queries.ts";
import { type Draw, times } from "../unit/types/suite/_fixture.ts";

/** The wall clock at the start of a run. */
export const START_MS = 1_700_000_000_000;

/** Choices with spaces between them, or a function that draws one. */
type Words = string | ((r: Draw) => string);

/** Values by the first pattern that matches `group command type name`. */
const VOCABULARY: readonly (readonly [RegExp, Words])[] = [
  [/ key \S+$/, (r) => r.key()],
  [/ timeout$|^(stream|timeseries) .* milliseconds$/, "0"],
  [/unix-time-seconds$/, (r) => `${START_MS / 1000 + r.below(3000)}`],
  [/unix-time-milliseconds$/, (r) => `${START_MS + r.below(3_000_000)}`],
  [/ (select|swapdb) |db$/, "0 0 1"],
  [/ (by|get)-pattern$/, "# string:{b}* hash:{a}*->m1 nosort"],
  [/ pattern$/, "* *1 m* *{a}*"],
  [/channel$/, "{a}news {b}news {c}news"],
  [/^search .* index$/, "HASH HASH JSON JSON spare alias"],
  [/^search .* alias$/, "alias other"],
  [/^search .* query$/, (r) => randomCondition(r.random, 1).text],
  [/^search .* dialect$/, "2"],
  [/^search .* dictionary$/, "words"],
  [/^search .* (term|word)$/, "cat car river"],
  [/^search .* (field|identifier)$/, "title body tags n"],
  [/ path$/, "$ $.a $.b $..a $.* .a . $[0]"],
  [/^json .* string (value|json)$/, '1 "a" [1,2] {"a":[3]} null'],
  [/^stream .* group$/, "g0 g0 g1"],
  [/^stream .* consumer$/, "c0 c1 c2"],
  [/ xreadgroup .* id$/, "> > 0"],
  [/ xread .* id$/, "$ + 0 3-1"],
  [/ xadd .* id$/, "* 200-*"],
  [/^stream .* (threshold|min-idle-time)$/, (r) => r.count(12)],
  [/^stream .*(id|start|end)$/, (r) => `${r.below(15)}-${r.below(3)}`],
  [/ filter-expression$/, "room=hall room=(hall,y) room=y floor!=1"],
  [/ label$/, "room floor"],
  [/^timeseries .* string value$/, "hall y 1"],
  [/ aggregators$/, "sum min max count first last"],
  [/ (align|bucket-timestamp)$/, "- +"],
  [/ from-timestamp$/, "- 0 500"],
  [/ to-timestamp$/, "+ 2000"],
  [/timestamp$|retention-period$|bucket-duration$/, (r) => r.count(4000)],
  [/lex.* (min|max)$| vrange .* (start|end)$/, "- + [m1 (m5"],
  [/^(sorted-set|array) .* (start|stop|end)$/, "0 1 5 20 -1"],
  [/^bitmap .* encoding$/, "u8 i5 i64"],
  [/ (error|error_rate|probability|decay|\w*quantile)$/, "0.01 0.1 0.5 0.9"],
  [/ double \S+$/, "0 1 -1.5 2.25 13 38 500"],
  [/ integer \S+$/, "0 1 1 2 2 3 5 20 100 -1"],
  [/ value$/, (r) => r.value()],
  [/./, (r) => r.member()],
];

/** An argument that says how often the next repeated one occurs. */
const COUNTER = /^num-?(keys|fields|members|ids)$/;

/** A call that follows the command's syntax, though its values may not suit it. */
export function callOf({ fullName, spec }: CommandEntry, r: Draw): string[] {
  const optionShare = r.pick([0.1, 0.4, 0.7]);
  // Lists of one call mostly belong together, as keys and weights do.
  const length = 1 + r.below(3);
  const value = ({ name, type, arguments: parts = [] }: ArgumentSpec) => {
    if (type === "pure-token") return [];
    if (type === "oneof") return argument(r.pick(parts));
    if (type === "block") return parts.flatMap(argument);
    if (COUNTER.test(name)) return [`${length}`];
    const subject = `${spec.group} ${fullName} ${type} ${name}`;
    const [, words] = VOCABULARY.find(([pattern]) => pattern.test(subject))!;
    return [typeof words === "string" ? r.pick(words.split(" ")) : words(r)];
  };
  const argument = (one: ArgumentSpec): string[] => {
    if (one.optional && !r.random.chance(optionShare)) return [];
    return times(one.multiple ? length : 1, (index) => [
      ...one.token && (index === 0 || one.multipleToken) ? [one.token] : [],
      ...value(one),
    ]).flat();
  };
  const words = (spec.arguments ?? []).flatMap(argument);
  if (words.length > 1 && r.random.chance(0.03)) words.pop();
  return [...fullName.toUpperCase().split("|"), ...words];
}
