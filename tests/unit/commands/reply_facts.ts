/**
 * Commands beside what they reply, as tests of a whole server, and of those which
 * AiKv takes the commands from.
 */

import assert from "node:assert/strict";
import { fromBytes } from "../../../src/base/byte_string.ts";
import {
  type LatestServer,
  latestTest,
  startLatest,
} from "../../_support/latest.ts";
import type { Reply } from "../../_support/mod.ts";
import { scriptTest } from "./lua_tiers.ts";
import { TestServer } from "./server_harness.ts";

/**
 * A command as one types it, and its reply as sent, but for the lengths of strings:
 * its parts separated by blanks. Where fewer servers reply so than the other facts
 * beside it hold for, these follow; the others must reply something else.
 */
export type Fact = readonly [
  command: string,
  reply: string,
  servers?: readonly LatestServer[],
];

const BOTH = ["redis", "valkey"] as const;

/**
 * Defines a test that gives one server the commands in order, and one for each of
 * `servers` that it is what that one replies.
 */
export function checkFacts(
  name: string,
  facts: readonly Fact[],
  servers: readonly LatestServer[] = BOTH,
): void {
  const check = async (start: typeof TestServer.start) => {
    const server = await start({ save: "" });
    const client = server.connect();
    for (const [command, reply] of facts) {
      const sent = await client.sendRaw(`${command}\r\n`);
      assert.equal(words(sent), reply, command);
    }
  };
  if (facts.some(([command]) => /^(EVAL|FCALL)/i.test(command))) {
    scriptTest(name, check);
  } else Deno.test(name, () => check(TestServer.start));
  for (const server of servers) checkServer(server, name, facts);
}

/**
 * Defines a test that a server replies to the commands what the facts say.
 *
 * @param textOf how the facts write replies
 */
export function checkServer(
  server: LatestServer,
  name: string,
  facts: readonly Fact[],
  textOf: (reply: Reply) => string = ({ raw }) => words(fromBytes(raw)),
): void {
  latestTest(server, `${name}: so does ${server}`, async () => {
    await using reference = await startLatest(server);
    using client = await reference.connect();
    // In one piece, as its clock does not stand still.
    const input = facts.map(([command]) => `${command}\r\n`).join("");
    await client.write(new TextEncoder().encode(input));
    const wrong: string[] = [];
    for (const [command, reply, holdsFor = BOTH] of facts) {
      const text = textOf(await client.readReply());
      const isSame = text === reply;
      if (isSame !== holdsFor.includes(server)) {
        wrong.push(`${command}: ${text}`);
      }
    }
    assert.deepEqual(wrong, []);
  });
}

/** The parts of a reply, but for the lengths of strings. */
export function words(reply: string): string {
  return reply.replace(/\$\d+\r\n/g, "").trimEnd().split("\r\n").join(" ");
}
