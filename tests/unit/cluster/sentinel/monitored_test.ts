import { strict as assert } from "node:assert";
import { namedAddressOf } from "../../../../src/cluster/sentinel/monitored.ts";

Deno.test("a node is named with the preferred kind of port, or with the one that it has", () => {
  const closed = {
    port: 0,
    tlsPort: 0,
    forwardingPort: 0,
    forwardingTlsPort: 0,
  };
  const portsOf = (ports) =>
    [false, true].map((namesTlsPorts) =>
      namedAddressOf({ facts: { ...closed, ...ports } }, { namesTlsPorts }).port
    );
  assert.deepEqual(portsOf({ port: 1, tlsPort: 2 }), [1, 2]);
  assert.deepEqual(portsOf({ port: 1, forwardingPort: 3 }), [3, 3]);
  assert.deepEqual(portsOf({ tlsPort: 2, forwardingTlsPort: 4 }), [4, 4]);
});
