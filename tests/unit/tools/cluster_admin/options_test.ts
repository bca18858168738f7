import { strict as assert } from "node:assert";
import {
  addressText,
  parseAddress,
} from "../../../../src/tools/common/address.ts";
import {
  type Command,
  Options,
} from "../../../../src/tools/cluster_admin/options.ts";
import { SeededRandom } from "../../../_support/random.ts";
import { UsageError } from "../../../../src/base/tool_options.ts";

function read(line: string) {
  const [command, ...args] = line.split(" ");
  const options = new Options(command as Command, args);
  const { isLocal, tls, waitMs } = options;
  options.login(() => undefined);
  options.isYes("remove");
  const shards = command === "apply" ? options.addressLists("shard") : [];
  return { isLocal, tls, waitMs, shards };
}

Deno.test("shards are lists of host names and addresses", () => {
  assert.deepEqual(read("apply --shard a-0.b:1,[::1]:2 --shard=c:3").shards, [
    [{ host: "a-0.b", port: 1 }, { host: "::1", port: 2 }],
    [{ host: "c", port: 3 }],
  ]);
});

Deno.test("a bad command line says what is wrong, and repeats no password", () => {
  const refused = {
    "apply": /apply requires --shard/,
    "apply --shard": /--shard requires a value/,
    "apply --shard a": /expects HOST:PORT/,
    "apply --shard a:1,": /expects HOST:PORT/,
    "apply --shard a:65536": /expects HOST:PORT/,
    "apply --shard redis://me:hush@a:1": /not "…@a:1"/,
    "apply --shard a:1 --shard a:1": /a:1 is listed twice/,
    "apply --shard a:1 --remove true": /must be yes or no/,
    "apply --shard a:1 --wait 0": /from 1 to 86400/,
    "apply --shards a:1": /no option --shards.*--shard/,
    "apply --shard a:1 hush": /Argument 3 of apply is not an option/,
    "apply --shard a:1 --cacert ca": /require --tls yes/,
    "apply --shard a:1 --tls yes --cert c": /given together/,
    "apply --shard a:1 --user me": /requires a password/,
    "remove-shard --shard a:1 --shard b:1": /given twice/,
    "status --dir d --node a:1": /cannot be combined/,
    "status --tls yes": /not for a local cluster/,
    "status --port 7000": /no option --port/,
  };
  for (const [line, message] of Object.entries(refused)) {
    assert.throws(() => read(line), message, line);
  }
});

Deno.test("any text is an address that reads back, or a usage error", () => {
  const random = new SeededRandom(2);
  const pieces = [..."a1:[].-@ \n", "::1", ":6379", "[::1]", "host"];
  let accepted = 0;
  for (let round = 0; round < 5000; round++) {
    const text = Array.from(
      { length: random.integer(0, 4) },
      () => random.pick(pieces),
    ).join("");
    try {
      const address = parseAddress("--node", text);
      assert.deepEqual(parseAddress("--node", addressText(address)), address);
      accepted++;
    } catch (error) {
      assert(error instanceof UsageError, `${text}: ${error}`);
    }
  }
  assert(accepted > 0);
});
