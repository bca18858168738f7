/** A list can change in any way while its defragmentation is unfinished. */

import assert from "node:assert/strict";
import { DEFRAG_MORE } from "../../../../src/core/mod.ts";
import { checkAll } from "../suite/_defrag.ts";
import { type Command, times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";
import { script } from "../suite/_script.ts";

const CHANGES: Readonly<Record<string, readonly Command[]>> = {
  "loses its head": [["LPOP", "k", "300"]],
  "becomes a listpack": [["LTRIM", "k", "0", "0"]],
  "is replaced by its copy": [["COPY", "k", "c"], ["RENAME", "c", "k"]],
  "is restored by a rollback": [script([["LPOP", "k", "300"]], "fail")],
};

for (const [name, commands] of Object.entries(CHANGES)) {
  Deno.test(`defragmentation resumes in a list that ${name}`, async () => {
    const node = await LocalNode.start({ "list-max-listpack-size": "2" });
    const { x } = node.server.core;
    node.run("RPUSH", "k", ...times(400, String));
    x.defragBegin(1);
    assert.equal(x.defragStep(50, 1), DEFRAG_MORE);
    for (const command of commands) node.step(command);
    const expected = node.state();
    while (x.defragStep(50, 1) === DEFRAG_MORE) checkAll(node, name);
    assert.deepEqual(node.state(), expected);
  });
}
