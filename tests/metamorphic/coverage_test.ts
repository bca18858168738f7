/** The fixed seeds use every command, event and choice, and the generators make valid calls. */

import assert from "node:assert/strict";
import { COMMAND_TABLE } from "../../src/composition/mod.ts";
import { SEED_DEFAULT, SeededRandom } from "../_support/random.ts";
import { entryOf, withoutBlocking } from "../unit/types/suite/_commands.ts";
import { times } from "../unit/types/suite/_fixture.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";
import { CHOICES } from "./_configuration.ts";
import { coverOf, featuresOf } from "./_cover.ts";
import { DIALOGUES } from "./_dialogues.ts";
import { EVENTS } from "./_events.ts";
import { EXCLUDED_NAMES, isExcluded } from "./_exclusions.ts";
import { planOf, RUNS } from "./_plan.ts";
import { drawFor, GENERAL, TOPICS } from "./_topics.ts";
import { TRANSPORTS } from "./_transports.ts";
import { WAYS } from "./_ways.ts";

const ROUNDS_MAX = 300;

const plans = () => times(RUNS, (index) => planOf(SEED_DEFAULT + index));
const nameOf = (command) => entryOf(command).fullName;

/** The commands that are not excluded, and that no way or dialogue sends. */
async function generatedNames(): Promise<Set<string>> {
  const sent = Object.values(WAYS).flatMap((wrap) => wrap([]));
  for (const dialogue of Object.values(DIALOGUES)) {
    await dialogue(
      (...command) => {
        sent.push(command);
        return Promise.resolve(["bulk 0", []]);
      },
      "key",
      "other",
    );
  }
  const entries = COMMAND_TABLE.entries.filter((entry) => !isExcluded(entry));
  return new Set(entries.map(({ fullName }) => fullName))
    .difference(new Set(sent.map(nameOf)));
}

Deno.test("the seeds that CI runs use every event, way, choice and command that is not excluded", async () => {
  const used = new Set(
    coverOf(plans()).flatMap((plan) => [...featuresOf(plan)]),
  );
  const wanted = [
    ...await generatedNames(),
    ...Object.keys({ ...EVENTS, ...WAYS, ...TRANSPORTS, ...DIALOGUES }),
    ...Object.entries(CHOICES).flatMap(([name, all]) =>
      all.map((one) => `${name},${one}`)
    ),
  ];
  assert.deepEqual(wanted.filter((name) => !used.has(name)), []);
});

Deno.test("every command that is not excluded gets arguments with which it succeeds", async () => {
  const missing = await generatedNames();
  const random = new SeededRandom(SEED_DEFAULT);
  const node = await LocalNode.start();
  for (const topic of [...TOPICS, GENERAL]) {
    const draw = drawFor(
      random,
      topic,
      topic === GENERAL ? ["list"] : topic.folders,
    );
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const calls = random.shuffle(topic.makers).map((make) => make(draw));
      if (!calls.some((call) => missing.has(nameOf(call)))) continue;
      node.run("RPUSH", "list:{a}0", "1");
      // The last round may have undone it, as HIMPORT DISCARD does.
      for (const { setUp = [] } of FIXTURES) {
        setUp.forEach((one) => node.send(one));
      }
      for (const command of topic.populate(draw)) node.send(command);
      for (const call of calls) {
        const replies = withoutBlocking(call).map((one) => node.send(one));
        if (!replies.flat().some((reply) => reply instanceof Error)) {
          missing.delete(nameOf(call));
        }
      }
      node.run("FLUSHALL");
    }
  }
  assert.deepEqual([...missing], [], `see README.md to add ${[...missing]}`);
});

Deno.test("every excluded command exists", () => {
  const names = COMMAND_TABLE.entries.map(({ fullName }) => fullName);
  assert.deepEqual(EXCLUDED_NAMES.filter((name) => !names.includes(name)), []);
});
