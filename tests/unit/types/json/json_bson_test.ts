/** JSON.SET and JSON.MERGE with FORMAT BSON. */

import { strict as assert } from "node:assert";
import { run, serverTest } from "../../search/catalog/_server.ts";
import { little } from "../../persistence/rdb/_format.ts";
import { checkDurable, STORAGES } from "./_durable.ts";

const utf8 = (text: string) => [...new TextEncoder().encode(text), 0];
const string = (
  text: string,
) => [...little(utf8(text).length, 4), ...utf8(text)];
const double = (
  value: number,
) => [...new Uint8Array(Float64Array.of(value).buffer)];

function document(...elements: [number, string, number[]][]): number[] {
  const bytes = elements.flatMap((
    [type, name, value],
  ) => [type, ...utf8(name), ...value]);
  return [...little(bytes.length + 5, 4), ...bytes, 0];
}

const send = (server, command: string, bytes: number[], ...more: string[]) =>
  run(server, command, Uint8Array.from(bytes), "FORMAT", "BSON", ...more);

const VALUE = document(
  [1, "d", double(2)],
  [2, 'é"', string("a\0\n")],
  [4, "l", document([8, "0", [1]], [10, "1", []], [3, "2", document()])],
  [16, "i", [0xfe, 0xff, 0xff, 0xff]],
  [18, "w", [...Array(7).fill(0xff), 0x7f]],
);
const TEXT =
  '{"d":2.0,"é\\"":"a\\u0000\\n","l":[true,null,{}],"i":-2,"w":9223372036854775807}';

for (const storage of STORAGES) {
  checkDurable(
    "the first element of a BSON document is stored",
    storage,
    async (server) => {
      await send(
        server,
        "JSON.SET a $",
        document([3, "x", VALUE], [10, "y", []]),
      );
      await send(server, "JSON.SET b $", document());
      assert.equal(await send(server, "JSON.SET b $", VALUE, "NX"), null);
      await run(server, 'JSON.SET c $ {"p":1,"q":2}');
      await send(
        server,
        "JSON.MERGE c $",
        document([3, "x", document([10, "p", []])]),
      );
      const floats = document([
        4,
        "x",
        document([1, "0", double(0.123456789)]),
      ]);
      await send(server, "JSON.SET c $.r", floats, "FPHA", "FP16");
      return { a: TEXT, b: "null", c: '{"q":2,"r":[0.1235]}' };
    },
  );
}

serverTest(
  "BSON that is malformed or is not JSON is refused",
  async (server) => {
    let deep = document();
    for (let i = 0; i < 128; i++) deep = document([4, "0", deep]);
    const foreign = "ERR BSON value has no equivalent in JSON";
    const cases: [number[], string][] = [
      ...VALUE.map((_, length) => [VALUE.slice(0, length), "ERR invalid BSON"]),
      [[6, 0, 0, 0, 0, 0], "ERR invalid BSON"],
      [document([2, "s", [0, 0, 0, 0]]), "ERR invalid BSON"],
      [
        document([2, "s", [2, 0, 0, 0, 0xff, 0]]),
        "Couldn't parse as UTF-8 string",
      ],
      [document([1, "d", double(NaN)]), foreign],
      [document([9, "date", little(0, 8)]), foreign],
      [deep, "recursion limit exceeded"],
    ];
    for (const [bytes, message] of cases) {
      await assert.rejects(send(server, "JSON.SET k $", bytes), { message });
    }
    assert.equal(await run(server, "EXISTS k"), 0);
  },
);
