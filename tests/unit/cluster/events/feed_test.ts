/** The parts of feeds that need no server. */

import { strict as assert } from "node:assert";
import { Inbox } from "../../../../src/cluster/events/inbox.ts";
import { mayHearNotifications } from "../../../../src/cluster/events/interests.ts";

Deno.test("deliveries wait for every fence before them, and keep their order", async () => {
  const inbox = new Inbox();
  const delivered: number[] = [];
  const fences = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  inbox.add(() => delivered.push(0));
  fences.forEach(({ promise }, index) => {
    inbox.fence(promise);
    inbox.add(() => delivered.push(index + 1));
  });
  fences[1].resolve();
  await fences[1].promise;
  assert.deepEqual(delivered, [0]);
  fences[0].resolve();
  await fences[0].promise;
  inbox.add(() => delivered.push(3));
  assert.deepEqual(delivered, [0, 1, 2, 3]);
});

Deno.test("only names that a notification can match are told to other nodes", () => {
  for (const pattern of ["*", "_?key*", "__key*__:*", "[_]_sub*", "\\__key*"]) {
    assert(mayHearNotifications("patterns", pattern), pattern);
  }
  for (const pattern of ["news.*", "__redis__:*", "__k"]) {
    assert(!mayHearNotifications("patterns", pattern), pattern);
  }
  assert(mayHearNotifications("channels", "__subkeyspace@0__:a"));
  assert(!mayHearNotifications("channels", "*"));
});
