/** Files by which a node knows itself and its cluster again. */

import { strict as assert } from "node:assert";
import { collectingLog } from "../../../_support/log.ts";
import { ClusterCopy } from "../../../../src/cluster/node/cluster_copy.ts";
import { Identity } from "../../../../src/cluster/node/identity.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { clusterOf, nodeId, viewOfFirst } from "../topology/_topology.ts";

const PATH = "/nodes.conf";

function randomOf() {
  const random = new SeededRandom(testSeed());
  return {
    fill: (bytes: Uint8Array) => bytes.set(random.bytes(bytes.length)),
    fraction: () => 0,
  };
}

const open = (files: MemoryFiles) => Identity.open(files, PATH, randomOf());

function putText(files: MemoryFiles, path: string, text: string): void {
  files.put(path, new TextEncoder().encode(text));
}

Deno.test("a node keeps its ids, and nobody else gets them while it runs", () => {
  const files = new MemoryFiles();
  const { identity, isNew } = open(files);
  assert(isNew);
  assert.throws(() => open(files), /in use by another node/);
  const ids = { node: nodeId(1), cluster: nodeId(2) };
  assert.equal(identity.become(ids), undefined);
  assert.throws(() => open(files), /in use by another node/);
  identity.close();
  const again = open(files);
  assert(!again.isNew);
  assert.deepEqual(again.identity.ids, ids);
});

Deno.test("a damaged file of a node, or one of Redis, is left alone", () => {
  const texts = {
    "": /is corrupt/,
    "{": /is corrupt/,
    '{"format":1,"node":"x","cluster":"y"}': /is corrupt/,
    [`{"format":2,"node":"${nodeId(1)}","cluster":"${nodeId(1)}"}`]:
      /has format 2, which a later release/,
    [`${nodeId(1)} 127.0.0.1:7000@17000 myself,master - 0 0 1 connected\n`]:
      /is a Redis Cluster configuration file/,
  };
  for (const [text, problem] of Object.entries(texts)) {
    const files = new MemoryFiles();
    putText(files, PATH, text);
    assert.throws(() => open(files), problem, text);
    assert.equal(new TextDecoder().decode(files.readFile(PATH)), text);
  }
});

Deno.test("a node that cannot keep its new ids says so", () => {
  const files = new MemoryFiles();
  const { identity } = open(files);
  files.failures.set("rename", "ENOSPC");
  const ids = { node: nodeId(1), cluster: nodeId(2) };
  assert.match(String(identity.become(ids)), /No space left on device/);
  assert.deepEqual(identity.ids, ids);
});

Deno.test("a copy of the cluster is used if it is whole, and the node's", async () => {
  const files = new MemoryFiles();
  const warnings: string[] = [];
  const log = collectingLog((text) => warnings.push(text));
  const newCopy = () => new ClusterCopy(files, PATH, log);
  const document = clusterOf([0, 99], [100, 16383]);
  const { nodes } = viewOfFirst(document);
  const facts = new Map(
    [...nodes.values()].map((node) => [node.id, node.facts]),
  );
  const ids = { node: nodeId(1), cluster: nodeId(7) };
  const copy = newCopy();
  assert.equal(copy.read(ids), undefined);
  copy.keep({ cluster: ids.cluster, document, facts });
  await copy.close();
  assert.deepEqual(newCopy().read(ids), {
    cluster: ids.cluster,
    document,
    facts,
  });
  assert.equal(newCopy().read({ ...ids, node: nodeId(3) }), undefined);
  assert.equal(newCopy().read({ ...ids, cluster: nodeId(8) }), undefined);
  for (const text of ["", "{}", '{"format":1,"document":{}}']) {
    putText(files, `${PATH}.copy`, text);
    assert.equal(newCopy().read(ids), undefined);
  }
  assert.deepEqual(warnings, []);
});
