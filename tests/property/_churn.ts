/** Sends the aging benchmark's kinds of churn to a simulated server. */

import { strict as assert } from "node:assert";
import { type Command, encode } from "../../bench/load/resp.ts";
import { Mix } from "../../bench/load/template.ts";
import { type Churn, loadOf } from "../../bench/suites/aging/churn.ts";
import { ReplyError } from "../_support/mod.ts";
import type {
  SimulatedClient,
  SimulatedServer,
} from "../_support/simulation/mod.ts";

async function takeReplies(
  client: SimulatedClient,
  count: number,
  what: string,
): Promise<unknown[]> {
  const replies = await client.takeReplies(count);
  const error = replies.flat().find((reply) => reply instanceof ReplyError);
  assert.equal(error, undefined, `${what}: ${error}`);
  return replies;
}

/** Runs commands, none of which may fail, and returns their replies. */
export function send(
  client: SimulatedClient,
  ...commands: readonly Command[]
): Promise<unknown[]> {
  client.postBytes(encode(...commands));
  return takeReplies(client, commands.length, commands.join("; "));
}

async function sendApart(
  server: SimulatedServer,
  commands: readonly Command[] | undefined,
): Promise<void> {
  if (commands === undefined) return;
  const client = await server.connect();
  await send(client, ...commands);
  client.close();
}

/** Sets a kind of churn up, and returns the function that sends its next step. */
export async function beginChurn(
  server: SimulatedServer,
  churn: Churn,
  live: number,
): Promise<() => Promise<void>> {
  const { traffic, clients, operationsPerStep } = loadOf(churn, live);
  const mix = new Mix(traffic.operations, traffic.variables);
  const values = new Int32Array(mix.variableCount);
  // Large pipelines save tasks of the simulation.
  const pipeline = churn.pipeline ?? operationsPerStep;
  const isLasting = clients.transport === undefined;
  let operation = 0;

  async function sendPipeline(lasting: SimulatedClient, count: number) {
    const bytes = new Uint8Array(count * mix.bytesMax);
    let [length, replies] = [0, 0];
    for (let index = 0; index < count; index++) {
      const template = mix.choose(operation++, values, 0);
      length = template.write(bytes, length, values, 0);
      replies += template.replies;
    }
    const client = isLasting ? lasting : await server.connect();
    client.postBytes(bytes.subarray(0, length));
    await takeReplies(client, replies, churn.name);
    if (!isLasting) client.close();
  }

  await sendApart(server, churn.setUp);
  const connections: SimulatedClient[] = [];
  while (connections.length < clients.connections) {
    const client = await server.connect();
    if (clients.handshake) await send(client, ...clients.handshake);
    connections.push(client);
  }
  return async () => {
    const end = operation + operationsPerStep;
    await Promise.all(connections.map(async (client) => {
      while (operation < end) {
        await sendPipeline(client, Math.min(pipeline, end - operation));
      }
    }));
    await sendApart(server, churn.afterStep);
  };
}
