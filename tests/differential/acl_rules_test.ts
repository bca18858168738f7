/**
 * What rules allow, beside a live `redis-server`: with the commands Redis has,
 * the same rules must make the same rights. Redis shows rights as rules,
 * which are applied here to compare them.
 */

import assert from "node:assert/strict";
import {
  type AclCommand,
  Catalogue,
  describeChannels,
  describeKeys,
  Users,
} from "../../src/acl/mod.ts";
import {
  type PlainValue,
  redisBinary,
  redisTest,
  RespClient,
  scaled,
  SeededRandom,
  startServer,
  testSeed,
} from "../_support/mod.ts";
import { COMMON_CATEGORIES } from "./_acl.ts";

const ROUNDS = scaled(1500);
const NO_AUTH = 1;

const CATEGORY_BITS: Readonly<Record<string, number>> = Object.fromEntries(
  COMMON_CATEGORIES.map((name, index) => [name, 1 << index]),
);

/** The commands of a server, from COMMAND. */
function catalogueOf(reply: PlainValue): Catalogue {
  const entries: AclCommand[] = [];
  const add = (info: PlainValue, parent: AclCommand | undefined) => {
    const [fullName, , flags, , , , categories, , , subcommands] =
      info as PlainValue[];
    const subs: AclCommand[] = [];
    let aclBits = 0;
    for (const category of categories as string[]) {
      aclBits |= CATEGORY_BITS[category.slice(1)];
    }
    const command = {
      id: entries.length,
      fullName: (fullName as string).toLowerCase(),
      parent,
      subcommands: subs,
      aclBits,
      flagBits: (flags as string[]).includes("no_auth") ? NO_AUTH : 0,
    };
    entries.push(command);
    for (const sub of subcommands as PlainValue[]) subs.push(add(sub, command));
    return command;
  };
  for (const info of reply as PlainValue[]) add(info, undefined);
  return new Catalogue(entries, CATEGORY_BITS, NO_AUTH);
}

function randomRule(random: SeededRandom, catalogue: Catalogue): string {
  const command = random.pick(catalogue.commands);
  const sign = random.pick(["+", "+", "-"]);
  return random.pickWeighted<() => string>([
    [8, () => `${sign}${command.fullName}`],
    [6, () => `${sign}@${random.pick(catalogue.categories)}`],
    [1, () => random.pick(["+@all", "-@all", "allcommands", "reset"])],
    [1, () => `+${command.fullName}|${random.pick(["x", "y", "X"])}`],
    [1, () => random.pick(["~a", "%R~b", "%W~a", "allkeys", "resetkeys"])],
    [1, () => random.pick(["&a", "allchannels", "resetchannels", "on", "off"])],
    [1, () => `(${randomRule(random, catalogue)} ~c)`],
    [1, () => "clearselectors"],
  ])();
}

/** What the rules of a line of ACL LIST allow, selector by selector. */
function rightsOf(users: Users, name: string): string[] {
  const { selectors } = users.get(name)!;
  return selectors.map((selector) =>
    [
      selector.startsFromAll,
      describeKeys(selector),
      describeChannels(selector),
      selector.allowed.join(""),
    ].join(" ")
  );
}

redisTest("rules make the rights that they make in Redis", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  await using server = await startServer({ binary: redisBinary() });
  using client = await RespClient.connect({ port: server.port });
  const catalogue = catalogueOf(await client.call("COMMAND"));
  const users = new Users({
    catalogue,
    isAllChannelsByDefault: () => false,
  });
  let applied = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const count = random.integer(1, random.chance(0.1) ? 40 : 6);
    const rules = Array.from(
      { length: count },
      () => randomRule(random, catalogue),
    );
    const where = `seed ${seed}, round ${round}: ${rules.join(" ")}`;
    const problem = users.set("u", rules);
    const answer = await client.call("ACL", "SETUSER", "u", ...rules).then(
      () => undefined,
      (error: Error) => error.message,
    );
    assert.equal(problem && `ERR ${problem}`, answer, where);
    if (problem !== undefined) continue;
    applied++;
    const lines = await client.call("ACL", "LIST") as string[];
    const line = lines.find((one) => one.startsWith("user u "))!;
    users.remove("shown");
    assert.equal(users.set("shown", line.split(" ").slice(2)), undefined);
    assert.deepEqual(rightsOf(users, "u"), rightsOf(users, "shown"), where);
  }
  assert.ok(applied > ROUNDS / 3, `only ${applied} were valid`);
});

redisTest(
  "commands are in the categories in which Redis has them",
  async () => {
    await using server = await startServer({ binary: redisBinary() });
    using client = await RespClient.connect({ port: server.port });
    assert.deepEqual(await client.call("ACL", "CAT"), [...COMMON_CATEGORIES]);
    const catalogue = catalogueOf(await client.call("COMMAND"));
    for (const category of COMMON_CATEGORIES) {
      const listed = await client.call("ACL", "CAT", category) as string[];
      const bit = catalogue.categoryBit(category);
      const names = catalogue.commands.filter(({ aclBits }) => aclBits & bit)
        .map(({ fullName }) => fullName);
      assert.deepEqual(
        names.sort(),
        listed.map((name) => name.toLowerCase()).sort(),
        category,
      );
    }
  },
);
