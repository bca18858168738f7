import { strict as assert } from "node:assert";
import { BITS_MAX, CommandTable } from "../../../src/framework/entries.ts";
import type { CommandSpec } from "../../../src/framework/spec.ts";
import { COMMAND_TABLE } from "../../../src/composition/mod.ts";
import { bundledModuleLine } from "../../../src/config/bundled_modules.ts";
import { OptionTable } from "../../../src/config/mod.ts";
import type { Core } from "../../../src/core/mod.ts";
import { TypeTable } from "../../../src/keyspace/mod.ts";
import { checkModules } from "../../../src/tools/follow/modules.ts";
import { Info } from "../../../src/tools/common/server.ts";
import type { DataType } from "../../../src/types/data_type.ts";
import { BUILT_IN_MODULES } from "../../../src/types/derived.ts";
import { HASH } from "../../../src/types/hash/mod.ts";
import { DATA_TYPES } from "../../../src/types/registry.ts";
import { VECTOR_SET } from "../../../src/types/vector_set/mod.ts";
import { TestServer } from "../commands/server_harness.ts";

const RDB_MODULE_2 = 7;
const NAME_CHARACTERS =
  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

/** The tag that the core finds for a stored value of a module's type with this name. */
function tagOfModuleType(core: Core, name: string): number {
  const id = [...name].reduce(
    (bits, character) =>
      bits << 6n | BigInt(NAME_CHARACTERS.indexOf(character)),
    0n,
  );
  // The head of a stored value, and the ID as a length of 64 bits.
  const stored = new Uint8Array(14);
  stored.set([RDB_MODULE_2, 0, 0, 0, 0, 0x81]);
  new DataView(stored.buffer).setBigUint64(6, id << 10n);
  return core.x.storedType(core.putBytes(stored));
}

Deno.test("the registry and the core's table have the same tags", async () => {
  const { x } = (await TestServer.start()).server.core;
  const isInCore = (tag: number): boolean => {
    try {
      x.typeSetForms(tag, -1);
      return true;
    } catch (error) {
      if (error instanceof WebAssembly.RuntimeError) return false;
      throw error;
    }
  };
  assert.deepEqual(
    Array.from({ length: 256 }, (_, tag) => tag).filter(isInCore),
    DATA_TYPES.map(({ tag }) => tag).sort((one, other) => one - other),
  );
});

Deno.test("the core reads a module's values as the type of that name, or not at all", async () => {
  const { core } = (await TestServer.start()).server;
  for (const { name, module } of DATA_TYPES) {
    assert(module?.typeNames.includes(name) ?? true, name);
  }
  for (const name of BUILT_IN_MODULES.flatMap(({ typeNames }) => typeNames)) {
    const type = DATA_TYPES.find((one) => one.name === name);
    assert.equal(tagOfModuleType(core, name), type?.tag ?? -1, name);
  }
});

Deno.test("types, modules and INFO fields have names of their own", () => {
  for (
    const names of [
      DATA_TYPES.map(({ name }) => name.toLowerCase()),
      BUILT_IN_MODULES.map(({ name }) => name),
      DATA_TYPES.flatMap(({ oldestServer }) => oldestServer?.infoField ?? []),
      DATA_TYPES.flatMap(({ groups }) => Object.keys(groups)),
    ]
  ) assert.deepEqual([...new Set(names)], names);
});

Deno.test("a tag or an option that is declared twice is refused", () => {
  assert.throws(() => new TypeTable([HASH, HASH]), /one tag/);
  assert.throws(
    () =>
      new OptionTable([{
        title: "Hashes",
        options: [...HASH.options, ...HASH.options],
      }]),
    /one name/,
  );
});

Deno.test("there is a bit for the ACL categories of all bundled modules", () => {
  const { categoryBits } = COMMAND_TABLE;
  for (const name of "bloom cuckoo cms topk tdigest timeseries".split(" ")) {
    assert(categoryBits.has(name), name);
  }
  assert(categoryBits.size <= BITS_MAX);
});

const ADD: CommandSpec = {
  name: "sk.add",
  summary: "Adds.",
  since: "1.0.0",
  group: "sketch",
  arity: 2,
  flags: ["write"],
};
const COUNT: CommandSpec = { ...ADD, name: "sk.count", flags: ["readonly"] };

/** One of the two types of an optional module. */
const SKETCH: DataType = {
  ...VECTOR_SET,
  name: "Sketch-01",
  module: {
    name: "sk",
    version: 1,
    isOptional: true,
    valkeyName: undefined,
    typeNames: ["Sketch-01", "Sketch-02"],
  },
  oldestServer: { ...VECTOR_SET.oldestServer!, infoField: "sketches" },
  commands: [ADD, COUNT],
  groups: { sketch: "Sketches" },
  aclCategories: ["sketch"],
};

Deno.test("the commands of a new type get its category, and its writes need its oldest server", () => {
  const table = new CommandTable([ADD, COUNT], [], [SKETCH]);
  const [add, count] = table.entries;
  assert.deepEqual([...table.categoryBits.keys()].slice(-2), [
    "scripting",
    "sketch",
  ]);
  assert.deepEqual(table.categoriesOf(add), ["write", "slow", "sketch"]);
  assert.deepEqual([add.knownWith, add.mayBeUnfit], ["redis-8.8", true]);
  assert.deepEqual([count.knownWith, count.mayBeUnfit], [undefined, false]);
});

Deno.test("an undeclared group or category, or one category too many, is refused", () => {
  const tableOf = (spec: CommandSpec, aclCategories: string[] = []) =>
    new CommandTable(
      [spec],
      [],
      [{
        ...SKETCH,
        commands: [spec],
        aclCategories,
      }],
    );
  assert.throws(() => tableOf({ ...ADD, group: "hash" }), /undeclared group/);
  assert.throws(() => tableOf({ ...ADD, acl: ["x"] }), /undeclared category/);
  const many = Array.from({ length: BITS_MAX }, (_, index) => `c${index}`);
  assert.throws(() => tableOf(ADD, many), /too many/);
});

Deno.test("aikv-follow warns of the types of a module that the new AiKv lacks", () => {
  const warning = (from: string, types: DataType[]): string =>
    checkModules(
      new Info(`${from}\r\nmodule:name=sk,ver=1`),
      new Info("aikv_version:9.0.0"),
      types,
    ).map(({ text }) => /lacks: (.*)\. Replication/.exec(text)![1]).join();
  const [redis, valkey] = ["redis_version:8.8.0", "valkey_version:9.1.0"];
  const both = [SKETCH, { ...SKETCH, name: "Sketch-02" }];
  assert.equal(warning(redis, []), "sk");
  assert.equal(
    warning(redis, [SKETCH]),
    "sk (the types Sketch-02)",
  );
  assert.equal(warning(redis, both), "");
  assert.equal(warning(valkey, both), "sk", "another format");
});

Deno.test("the remark on a bundled module says that it is built in", () => {
  assert.equal(
    bundledModuleLine(["/modules/redisbloom.so"])?.remark,
    "AiKv has probabilistic types built in.",
  );
  assert.equal(bundledModuleLine(["/modules/redisgraph.so"]), undefined);
});
