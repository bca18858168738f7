/** Checks that the tests of the `bf` module's types share. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { DirectClient } from "../../property/_direct_client.ts";
import { type Fact, words } from "../commands/reply_facts.ts";
import { TestServer } from "../commands/server_harness.ts";
import type { LocalNode } from "./suite/_node.ts";
import { parseReplies } from "./suite/_reply.ts";

/** The RDB version and the checksum at the end of a payload. */
export const FOOTER_BYTES = 10;

/** Defines a test of recorded replies. The servers that tests can start do not have the module. */
export function checkRecorded(
  name: string,
  facts: readonly Fact[],
  protocol = 2,
  setUp: readonly string[] = [],
): void {
  Deno.test(name, async () => {
    const client = (await TestServer.start({ save: "" })).connect();
    for (const command of [...setUp, `HELLO ${protocol}`]) {
      await client.sendRaw(`${command}\r\n`);
    }
    for (const [command, reply] of facts) {
      assert.equal(
        words(await client.sendRaw(`${command}\r\n`)),
        reply,
        command,
      );
    }
  });
}

/** The reply to a line of words, as text. */
export function send(node: LocalNode, line: string): string {
  return String(node.send(line.split(" ")));
}

/** Restores a value at the key `k`, with a valid checksum whatever its bytes. */
export function restore(node: LocalNode, value: string): string {
  const { core } = node.server;
  const body = `${value}\x0a\x00`;
  const checksum = Buffer.alloc(8);
  const crc = core.x.crc64(0n, core.putText(body), body.length);
  checksum.writeBigUInt64LE(BigInt.asUintN(64, crc));
  const payload = body + checksum.toString("latin1");
  return String(node.step(["RESTORE", "k", "0", payload, "REPLACE"]));
}

/** The fields of a module's value, with its end: numbers, and strings below 64 bytes. */
export function moduleFields(fields: readonly (number | string)[]): string {
  return fields.map((field) => {
    if (typeof field === "string") {
      return `\x05${String.fromCharCode(field.length)}${field}`;
    }
    const bytes = Buffer.alloc(8);
    bytes.writeBigUInt64BE(BigInt(field));
    return `\x02\x81${bytes.toString("latin1")}`;
  }).join("") + "\x00";
}

/** A command, and what it propagates. The data of a `LOADCHUNK` is left out. */
export type Step = readonly [command: string, ...effects: string[]];

/** Runs commands in order, and compares their effects. */
export function assertEffects(node: LocalNode, steps: readonly Step[]): void {
  node.recordEffects();
  for (const [command, ...expected] of steps) {
    send(node, command);
    const effects = (parseReplies(node.takeEffects()) as string[][]).map((
      effect,
    ) =>
      effect.slice(0, effect[0].endsWith(".LOADCHUNK") ? 3 : undefined).join(
        " ",
      )
    );
    assert.deepEqual(effects, expected, command);
  }
}

/** The commands that ran in their handlers although the fast lane was open, and all replies. */
export interface LaneRun {
  readonly handled: number;
  readonly replies: readonly string[];
}

/** Asserts that commands have the same replies, data, counts and effects with the fast lane and without. */
export async function compareWithHandlers(
  protocol: string,
  settings: Readonly<Record<string, string>>,
  lines: readonly string[],
): Promise<LaneRun> {
  const all = { "enable-debug-command": "yes", ...settings };
  const [open, closed] = [
    await TestServer.start(all),
    await TestServer.start(all),
  ];
  const lane = open.connect();
  const direct = new DirectClient(closed);
  await lane.send(`HELLO ${protocol}`);
  direct.run("HELLO", protocol);
  const { executor } = open.server;
  const process = executor.process.bind(executor);
  let handled = 0;
  executor.process = (...args) => (handled++, process(...args));
  const commands = [...lines, "DEBUG DIGEST"];
  const replies = commands.map((line) => direct.run(...line.split(" ")));
  assert.equal(await lane.send(...commands), replies.join(""));
  const [ours, theirs] = [open, closed].map((test) => {
    const { core: { x }, effects } = test.server;
    effects.close();
    return [
      ...[x.dirtyCount(), x.hitsCount(), x.missesCount()],
      ...test.takeBatches().flatMap((batch) => batch.effects),
    ];
  });
  assert.deepEqual(ours, theirs);
  return { handled, replies };
}
