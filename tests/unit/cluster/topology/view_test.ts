import { strict as assert } from "node:assert";
import type { Approach } from "../../../../src/cluster/topology/endpoints.ts";
import { UNKNOWN_FACTS } from "../../../../src/cluster/topology/node_facts.ts";
import { ReadyReplies } from "../../../../src/cluster/topology/ready_replies.ts";
import {
  type Query,
  redirection,
  refusalForNode,
  route,
  scriptRefusal,
  type SlottedKey,
} from "../../../../src/cluster/topology/route.ts";
import { SLOT_COUNT } from "../../../../src/base/slot_ranges.ts";
import type { ClusterView } from "../../../../src/cluster/topology/view.ts";
import {
  changed,
  clusterOf,
  nodeId,
  shardId,
  viewOfFirst,
} from "./_topology.ts";

const LAST = SLOT_COUNT - 1;
const PLAIN: Approach = { endpointType: "ip", isTls: false };
const two = clusterOf([0, 8191], [8192, LAST]);

function textOf(
  view: ClusterView,
  name: Parameters<ReadyReplies["get"]>[0],
  approach = PLAIN,
  protocol: 2 | 3 = 2,
): string {
  const replies = new ReadyReplies(view, {
    offsetOf: () => 7,
    links: () => [],
    linkOverflows: () => 0,
    activeMigrations: () => 0,
    trim: () => ({ keys: 0, trimmed: 0, completedJobs: 0 }),
    isLinked: (node) => node !== nodeId(2),
    isReplaced: () => false,
    heardMs: () => 0,
  });
  const bytes = replies.get(name, approach, protocol, 0);
  return new TextDecoder().decode(bytes);
}

Deno.test("CLUSTER NODES tells who has which slots, and what is open at the node itself", () => {
  const opened = changed(two, 1, {
    kind: "open slot",
    side: "migrating",
    slot: 5,
    node: nodeId(2),
  });
  const view = viewOfFirst(opened, {
    livenessOf: (node) =>
      node === nodeId(2)
        ? { health: "suspected", sinceMs: 1234 }
        : { health: "online", sinceMs: 99 },
  });
  assert.equal(
    textOf(view, "nodes", PLAIN, 3).split("\r\n")[1],
    `txt:${
      nodeId(1)
    } 127.0.0.1:7001@17001 myself,master - 0 0 0 connected 0-8191 [5->-${
      nodeId(2)
    }]\n${
      nodeId(2)
    } 127.0.0.1:7002@17002 master,fail? - 1234 1234 0 disconnected 8192-16383\n`,
  );
  assert.match(textOf(view, "info"), /cluster_state:ok\r\n/);
  assert.match(textOf(view, "info"), /cluster_slots_pfail:8192\r\n/);
});

Deno.test("each client is told of addresses as it can use them", () => {
  const address = { ip: "10.0.0.1", port: 1, tlsPort: 2, busPort: 3 };
  const view = viewOfFirst(clusterOf([0, LAST]), {
    facts: new Map([[nodeId(1), {
      ...UNKNOWN_FACTS,
      ...address,
      hostname: "a.example",
      staysReplica: true,
    }]]),
  });
  const slots = (approach: Approach) =>
    textOf(view, "slots", approach).split("\r\n").slice(5).join(" ");
  assert.match(
    textOf(view, "nodes"),
    /:1@3,a.example myself,master,nofailover /,
  );
  const id = `$40 ${nodeId(1)}`;
  assert.equal(
    slots(PLAIN),
    `$8 10.0.0.1 :1 ${id} *2 $8 hostname $9 a.example `,
  );
  assert.equal(
    slots({ endpointType: "hostname", isTls: true }),
    `$9 a.example :2 ${id} *2 $2 ip $8 10.0.0.1 `,
  );
  assert.equal(
    slots({ endpointType: "unknown-endpoint", isTls: false }),
    `$-1 :1 ${id} *4 $2 ip $8 10.0.0.1 $8 hostname $9 a.example `,
  );
});

Deno.test("a reply is made once for all who ask, and again after a second", () => {
  let offset = 1;
  const figures = {
    offsetOf: () => offset,
    links: () => [],
    linkOverflows: () => 0,
    activeMigrations: () => 0,
    trim: () => ({ keys: 0, trimmed: 0, completedJobs: 0 }),
    isLinked: () => true,
    isReplaced: () => false,
    heardMs: () => 0,
  };
  const replies = new ReadyReplies(viewOfFirst(two), figures);
  const nodes = replies.get("nodes", PLAIN, 2, 0);
  const shards = replies.get("shards", PLAIN, 2, 0);
  offset = 2;
  assert.equal(replies.get("nodes", PLAIN, 2, 999), nodes);
  assert.notEqual(replies.get("nodes", PLAIN, 3, 0), nodes);
  assert.equal(replies.get("shards", PLAIN, 2, 999), shards);
  assert.notDeepEqual(replies.get("shards", PLAIN, 2, 1000), shards);
});

Deno.test("the leader in a shard's record is its master, and elections raise its epoch", () => {
  const replicated = changed(clusterOf([0, LAST], [0, -1]), 2, {
    kind: "replicate",
    master: nodeId(1),
  });
  const view = viewOfFirst(
    { ...replicated, epoch: 5 },
    {
      leaders: new Map([[shardId(1), {
        node: nodeId(2),
        epoch: 3,
        inSync: [],
      }]]),
    },
  );
  // Whoever waits for an election looks at either.
  assert.equal(view.epoch, 7);
  assert.equal(view.isMaster, false);
  assert.equal(view.myShard.master.id, nodeId(2));
  assert.equal(view.myShard.epoch, 2);
  assert.match(textOf(view, "nodes"), new RegExp(`slave ${nodeId(2)} `));
});

/** The answer for keys in the given slots; those in `here` are known to the node. */
function ask(
  view: ClusterView,
  slots: readonly number[],
  traits: Partial<Query> & {
    readonly here?: readonly string[];
    readonly areChannels?: boolean;
  } = {},
  rights = { reads: false, channels: true },
): string {
  const keys: SlottedKey[] = slots.map((slot, at) => ({
    slot,
    name: `k${at}`,
    isChannel: traits.areChannels ?? false,
  }));
  const query = {
    keys,
    crossesSlots: false,
    isWriting: false,
    isMigrate: false,
    leavesDatabase: false,
    isAsking: false,
    isFromNode: false,
    isReadOnly: false,
    has: ({ name }: SlottedKey) => traits.here?.includes(name) ?? false,
    ...traits,
  };
  const way = route(view, query, rights);
  const text = query.isFromNode ? refusalForNode(way) : redirection(way, PLAIN);
  return text ?? "here";
}

Deno.test("a command goes to the master of its keys' slot", () => {
  const view = viewOfFirst(two);
  assert.equal(ask(view, [5, 5]), "here");
  assert.equal(ask(view, [9000]), "MOVED 9000 127.0.0.1:7002");
  assert.match(ask(view, [5, 6]), /^CROSSSLOT /);
  assert.equal(view.served[8191], 1);
  assert.equal(view.served[8192], 0);
});

Deno.test("a slot on its way is served as far as its keys are here", () => {
  const open = (index: number, side: "migrating" | "importing") =>
    changed(two, index, {
      kind: "open slot",
      side,
      slot: index === 1 && side === "migrating" ? 5 : 9000,
      node: nodeId(2),
    });
  const leaving = viewOfFirst(open(1, "migrating"));
  assert.equal(leaving.served[5], 0);
  assert.equal(ask(leaving, [5], { here: ["k0"] }), "here");
  assert.equal(ask(leaving, [5]), "ASK 5 127.0.0.1:7002");
  assert.match(ask(leaving, [5, 5], { here: ["k0"] }), /^TRYAGAIN /);
  assert.equal(ask(leaving, [5], { isMigrate: true }), "here");
  assert.equal(ask(leaving, [5], { areChannels: true }), "here");
  const coming = viewOfFirst(open(1, "importing"));
  assert.match(ask(coming, [9000]), /^MOVED 9000 /);
  assert.equal(ask(coming, [9000], { isAsking: true }), "here");
  const both = { isAsking: true, here: ["k0"] };
  assert.match(ask(coming, [9000, 9000], both), /^TRYAGAIN /);
  assert.equal(ask(coming, [9000], { isMigrate: true }), "here");
});

Deno.test("where only shards matter, keys of several slots go together", () => {
  const view = viewOfFirst(two);
  const crossing = { crossesSlots: true };
  assert.equal(ask(view, [5, 6], crossing), "here");
  assert.equal(ask(view, [9000, 9001], crossing), "MOVED 9000 127.0.0.1:7002");
  assert.match(ask(view, [5, 9000], crossing), /^CROSSSLOT /);
  const gap = viewOfFirst(clusterOf([0, 9]), { needsAllSlots: false });
  assert.equal(ask(gap, [5, 10], crossing), "CLUSTERDOWN Hash slot not served");

  const open = { kind: "open slot", slot: 5, node: nodeId(2) } as const;
  const leaving = viewOfFirst(changed(two, 1, { ...open, side: "migrating" }));
  const toOther = "ASK 5 127.0.0.1:7002";
  assert.equal(ask(leaving, [5, 5], crossing), toOther);
  assert.match(ask(leaving, [5, 6], crossing), /^TRYAGAIN /);
  assert.equal(ask(leaving, [5, 6], { ...crossing, here: ["k0"] }), "here");
  assert.match(
    ask(leaving, [5], { leavesDatabase: true, here: ["k0"] }),
    /^TRYAGAIN /,
  );
});

Deno.test("another node is told of nodes by their ids, and is believed that it has asked before", () => {
  const fromNode = { crossesSlots: true, isFromNode: true };
  const view = viewOfFirst(two);
  assert.equal(ask(view, [9000], fromNode), `MOVED 9000 ${nodeId(2)}`);
  assert.match(ask(view, [5, 9000], fromNode), /^TRYAGAIN /);
  const open = { kind: "open slot", slot: 9000, node: nodeId(2) } as const;
  const coming = viewOfFirst(changed(two, 1, { ...open, side: "importing" }));
  const asking = { ...fromNode, isAsking: true };
  assert.equal(ask(coming, [9000, 9000], asking), "here");
  assert.match(ask(coming, [9000, 9001], asking), /^TRYAGAIN /);
});

Deno.test("while slots are not served, all or some commands are refused", () => {
  const half = clusterOf([0, 9]);
  const down = viewOfFirst(half);
  assert.equal(down.isOk, false);
  assert.equal(ask(down, [10]), "CLUSTERDOWN Hash slot not served");
  assert.equal(ask(down, [5]), "CLUSTERDOWN The cluster is down");
  const reads = { reads: true, channels: false };
  assert.equal(ask(down, [5], {}, reads), "here");
  assert.equal(
    ask(down, [5], { isWriting: true }, reads),
    "CLUSTERDOWN The cluster is down and only accepts read commands",
  );
  assert.equal(ask(down, [5], { areChannels: true }), "here");
  assert.match(ask(down, [5], { areChannels: true }, reads), /^CLUSTERDOWN /);
  const partial = viewOfFirst(half, { needsAllSlots: false });
  assert.equal(ask(partial, [5]), "here");
  const failed = viewOfFirst(two, {
    livenessOf: (node) => ({
      health: node === nodeId(2) ? "failed" : "online",
      sinceMs: 0,
    }),
  });
  assert.equal(failed.isOk, false);
});

Deno.test("a replica serves those who said READONLY, and shard channels", () => {
  const replicated = changed(clusterOf([0, LAST], [0, -1]), 2, {
    kind: "replicate",
    master: nodeId(1),
  });
  const view = viewOfFirst(replicated, {
    leaders: new Map([[shardId(1), { node: nodeId(2), epoch: 1, inSync: [] }]]),
  });
  assert.match(ask(view, [5]), /^MOVED 5 /);
  assert.equal(ask(view, [5], { isReadOnly: true }), "here");
  assert.match(ask(view, [5], { isReadOnly: true, isWriting: true }), /^MOVED/);
  assert.equal(ask(view, [5], { areChannels: true }), "here");
});

Deno.test("scripts are told why a key cannot be reached, and not where it is", () => {
  const moved = {
    kind: "moved",
    slot: 1,
    node: viewOfFirst(two).myShard.master,
  };
  assert.equal(
    scriptRefusal({ ...moved, kind: "moved" }, "get"),
    "ERR Script attempted to access a non local key in a cluster node",
  );
  assert.match(scriptRefusal({ kind: "cross slot" }, "mget")!, /'mget'/);
  assert.equal(scriptRefusal({ kind: "here", slot: 1 }, "get"), undefined);
});
