import assert from "node:assert/strict";
import { encodeCommand } from "../../../bench/_client.ts";
import { PreparedRequests, RANDOM_KEY } from "../../../bench/_prepared.ts";

const decode = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

Deno.test("prepared requests differ only in their keys, which cover the range", () => {
  const requests = new PreparedRequests(
    [["SET", RANDOM_KEY, "value"], ["PING"], ["GET", RANDOM_KEY]],
    { firstKey: 995, keyCount: 10 },
  );
  assert.equal(requests.commandCount, 3);
  const seen = new Set<number>();
  for (let i = 0; i < 200; i++) {
    const text = decode(requests.next());
    const [first, second] = text.match(/key:\d{12}/g)!;
    const commands = [["SET", first, "value"], ["PING"], ["GET", second]];
    assert.equal(
      text,
      commands.map((words) => decode(encodeCommand(...words))).join(""),
    );
    for (const key of [first, second]) seen.add(Number(key.slice(4)));
  }
  assert.deepEqual(
    [...seen].sort((a, b) => a - b),
    Array.from({ length: 10 }, (_, at) => 995 + at),
  );
});
