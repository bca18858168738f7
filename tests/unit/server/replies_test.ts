import assert from "node:assert/strict";
import { Replies } from "../../../src/server/clients/replies.ts";

function waiting(log: number[], count: number) {
  return Array.from({ length: count }, (_, index) => ({
    sendReplies: () => void log.push(index),
  }));
}

Deno.test("replies are sent in order when what was read at the same time is executed", async () => {
  const replies = new Replies();
  const log: number[] = [];
  for (const one of waiting(log, 3)) replies.add(one);
  assert.deepEqual(log, []);
  await Promise.resolve();
  assert.deepEqual(log, [0, 1, 2]);
});

Deno.test("no more than 32 wait for each other", async () => {
  const replies = new Replies();
  const log: number[] = [];
  for (const one of waiting(log, 33)) replies.add(one);
  assert.equal(log.length, 32);
  await Promise.resolve();
  assert.equal(log.length, 33);
});

Deno.test("who asks for replies to be sent while they are is served, too", async () => {
  const replies = new Replies();
  const log: string[] = [];
  const second = { sendReplies: () => void log.push("second") };
  replies.add({
    sendReplies: () => {
      log.push("first");
      replies.add(second);
    },
  });
  replies.send();
  assert.deepEqual(log, ["first", "second"]);
  await new Promise((resolve) => setTimeout(resolve));
  assert.deepEqual(log, ["first", "second"]);
});
