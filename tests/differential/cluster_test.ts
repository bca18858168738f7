/** Nodes of a cluster answer as Redis's do, and send clients to the same places. */

import { strict as assert } from "node:assert";
import { redisTest, scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { ClusterPair } from "./_cluster_pair.ts";
import {
  compare,
  formatStep,
  generate,
  OPENING,
  stepOf,
} from "./_cluster_steps.ts";

/** Commands a generated test. */
const COMMAND_COUNT = scaled(1000, "AIKV_DIFF_COMMANDS");

/** Replies and errors of CLUSTER's subcommands; nothing here changes a cluster for long. */
const SUBCOMMANDS = `
CLUSTER NODES
CLUSTER SLOTS
CLUSTER SHARDS
CLUSTER INFO
CLUSTER KEYSLOT foo
CLUSTER KEYSLOT {}foo
CLUSTER KEYSLOT a{b}c
CLUSTER COUNTKEYSINSLOT 5
CLUSTER COUNTKEYSINSLOT -1
CLUSTER COUNTKEYSINSLOT 16384
CLUSTER COUNTKEYSINSLOT x
CLUSTER GETKEYSINSLOT 5 10
CLUSTER GETKEYSINSLOT 5 -1
CLUSTER GETKEYSINSLOT 16384 1
CLUSTER GETKEYSINSLOT 5 x
CLUSTER ADDSLOTS 5
CLUSTER ADDSLOTS 16384
CLUSTER ADDSLOTS 5 x
CLUSTER ADDSLOTS
CLUSTER ADDSLOTSRANGE 5 10
CLUSTER ADDSLOTSRANGE 10 5
CLUSTER ADDSLOTSRANGE 5 10 11
CLUSTER ADDSLOTSRANGE 5 x
CLUSTER ADDSLOTSRANGE 5 10 x 12
CLUSTER DELSLOTS x
CLUSTER DELSLOTSRANGE 10 5
CLUSTER SETSLOT 5
CLUSTER SETSLOT x STABLE
CLUSTER SETSLOT 5 STABLE
CLUSTER SETSLOT 5 STABLE x
CLUSTER SETSLOT 5 NODE
CLUSTER SETSLOT 5 NODE nobody
CLUSTER SETSLOT 5 NODE $id0
CLUSTER SETSLOT 5 MIGRATING nobody
CLUSTER SETSLOT 5 IMPORTING nobody
CLUSTER SETSLOT 5 MIGRATING $id1
CLUSTER SETSLOT 5 IMPORTING $id1
CLUSTER NODES
CLUSTER SETSLOT 5 STABLE
CLUSTER NODES
CLUSTER SETSLOT 5 ELSEWHERE $id1
CLUSTER FORGET nobody
CLUSTER FORGET $me
CLUSTER REPLICAS $id1
CLUSTER REPLICAS nobody
CLUSTER SLAVES $id0
CLUSTER REPLICATE nobody
CLUSTER REPLICATE $id0
CLUSTER REPLICATE $id1
CLUSTER FAILOVER
CLUSTER FAILOVER FORCE
CLUSTER FAILOVER NOW
CLUSTER FAILOVER ${""}
CLUSTER COUNT-FAILURE-REPORTS $id1
CLUSTER COUNT-FAILURE-REPORTS nobody
CLUSTER SET-CONFIG-EPOCH 7
CLUSTER SET-CONFIG-EPOCH -1
CLUSTER SET-CONFIG-EPOCH x
CLUSTER MEET localhost 7000
CLUSTER MEET 127.0.0.1 x
CLUSTER MEET 127.0.0.1 7000 x
CLUSTER MEET 127.0.0.1 0
CLUSTER MEET 127.0.0.1 60000
CLUSTER RESET SLOWLY
CLUSTER SAVECONFIG
CLUSTER SAVECONFIG now
CLUSTER MYID
CLUSTER NOTHING
CLUSTER
ASKING
READONLY
READWRITE
REPLICAOF 127.0.0.1 7000
FAILOVER
SWAPDB 0 1
`.trim().split("\n");

for (const protocol of [2, 3] as const) {
  redisTest(
    `nodes of a cluster reply as Redis's do in RESP${protocol}`,
    async (context) => {
      await using pair = await ClusterPair.start(protocol);

      await context.step("to CLUSTER and its kin", async () => {
        const problems: string[] = [];
        for (const line of SUBCOMMANDS) {
          for (const node of [0, 1]) {
            const problem = await pair.run(stepOf(node, line));
            if (problem !== undefined) {
              problems.push(`${formatStep(stepOf(node, line))}\n${problem}`);
            }
          }
        }
        assert.deepEqual(problems, [], problems.join("\n"));
      });

      await context.step(
        "to commands with keys, while a slot moves",
        async () => {
          const random = new SeededRandom(testSeed() + protocol);
          const steps = [...OPENING, ...generate(random, COMMAND_COUNT)];
          await compare(pair, steps);
        },
      );
    },
  );
}
