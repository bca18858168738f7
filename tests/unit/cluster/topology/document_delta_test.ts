import { strict as assert } from "node:assert";
import {
  DeltaBase,
  parseDelta,
} from "../../../../src/cluster/topology/document_delta.ts";

Deno.test("a delta gives back the text, whatever the base", () => {
  const texts = [
    "",
    ",",
    "a",
    "a,b,c",
    "c,b,a",
    "a,a,a,b",
    'a,,"x",c,',
    "b,c,d",
  ];
  for (const before of texts) {
    const base = new DeltaBase(before);
    for (const text of texts) {
      assert.equal(base.decode(parseDelta(base.encode(text))!), text);
    }
  }
});

Deno.test("a delta has the documented format, and corrupt ones are not taken", () => {
  const base = new DeltaBase("a,b,c,d");
  assert.equal(
    base.encode("a,x,c,d"),
    `{"format":2,"base":"${base.digest}","delta":[[0,1],"x",[2,2]]}`,
  );
  for (
    const rest of [
      '"base":"',
      '"base":1,"delta":[]}',
      '"base":"","delta":[[-1,1]]}',
    ]
  ) {
    assert.equal(parseDelta(`{"format":2,${rest}`), undefined);
  }
});
