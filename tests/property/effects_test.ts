/**
 * What a server propagates makes another the same: after each command, with all
 * that is past its time but has not been removed yet.
 */

import { strict as assert } from "node:assert";
import { SeededRandom, testSeed } from "../_support/mod.ts";
import { Feed, type Sink } from "../../src/effects/mod.ts";
import { Apply } from "../../src/persistence/node/apply.ts";
import { TestServer } from "../unit/commands/server_harness.ts";
import { DirectClient } from "./_direct_client.ts";
import { operations } from "./_operations.ts";
import { randomCommand } from "./_script_commands.ts";
import { stateOf } from "./_state_of.ts";
import { MASTER } from "../../src/framework/context.ts";

const COMMANDS_BETWEEN_LOOKS = 10;
const MINUTE_MS = 60_000;

/** Two commands, of which the first may fail. */
const SCRIPT = `
redis.pcall(unpack(ARGV, 2, 1 + ARGV[1]))
return redis.call(unpack(ARGV, 2 + ARGV[1]))`;

/** A server that is given the effects of another when `follow` is called. */
async function followerOf(master: TestServer) {
  const replica = await TestServer.start();
  replica.stopRecording();
  const feed = new Feed(master.server.core);
  const sink: Sink = {
    audience: "replicas",
    append: (batch) => assert(batch.addTo(feed, "replicas")),
    missed: () => assert.fail("effects were lost"),
  };
  master.server.effects.subscribe(sink);
  replica.server.state.followsMaster = true;
  replica.server.updateAdmission();
  const apply = new Apply(replica.server, MASTER);
  apply.begin();
  const { core } = replica.server;
  const follow = () => {
    const bytes = feed.bytes.slice();
    feed.drop(feed.length);
    const ptr = core.x.alloc(bytes.length);
    core.view(ptr, bytes.length).set(bytes);
    assert.equal(apply.run(ptr, bytes.length), "more");
    assert.equal(apply.taken, bytes.length);
    core.x.free(ptr);
    return new TextDecoder().decode(bytes);
  };
  return { replica, follow };
}

/** The state with what is past its time. */
function wholeState(client: DirectClient): string[] {
  const { x } = client.server.core;
  x.holdExpiry(1);
  const state = stateOf(client);
  x.holdExpiry(0);
  return state;
}

function randomStep(random: SeededRandom): string[] {
  const command = randomCommand(random);
  if (!random.chance(0.2)) return command;
  const count = String(command.length);
  return ["EVAL", SCRIPT, "0", count, ...command, ...randomCommand(random)];
}

Deno.test("the effects of each command make another server the same", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const master = await TestServer.start();
  const { replica, follow } = await followerOf(master);
  const client = new DirectClient(master);
  const reader = new DirectClient(replica);
  let done: string[] = [];
  for (let i = operations(2000); i > 0; i--) {
    if (random.chance(0.2)) {
      const ms = random.integer(0, MINUTE_MS);
      await master.elapse(ms);
      await replica.elapse(ms);
    }
    const command = randomStep(random);
    client.run(...command);
    master.server.effects.close();
    const effects = follow().replaceAll("\r\n", " ");
    done.push(`${command.join(" ")} =>\n    ${effects}`);
    if (!random.chance(1 / COMMANDS_BETWEEN_LOOKS)) continue;
    const { db } = [...master.server.clients.connections.values()].at(-1)!
      .client;
    const expected = wholeState(client);
    client.run("SELECT", String(db));
    assert.deepEqual(
      wholeState(reader),
      expected,
      `seed ${seed}, ${i} left:\n${done.join("\n")}`,
    );
    done = [];
  }
});
