import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import { HANDSHAKE_MS_MIN } from "../../../../src/cluster/bus/links.ts";
import { Channel } from "./_channel.ts";
import { simulate, type World } from "../../../_support/simulation/mod.ts";
import { BUS_PORT, Node, TIMEOUT_MS } from "./_nodes.ts";

interface Note {
  readonly number: number;
  readonly text?: string;
}

/** Notes that a node hears, with the names of those who have sent them. */
function notesOf(node: Node): string[] {
  const heard: string[] = [];
  new Channel<Note>(node.links, "notes").receive(({ number, text }, from) =>
    heard.push(`${Number(from.node)}:${number}${text ?? ""}`)
  );
  return heard;
}

async function makeNodes(world: World, count: number): Promise<Node[]> {
  const nodes = Array.from({ length: count }, (_, i) => new Node(world, i));
  await world.run(1);
  return nodes;
}

Deno.test("messages arrive in order, those before the first link included, and to the node itself", async () => {
  await simulate(async (world) => {
    const nodes = await makeNodes(world, 3);
    const heard = nodes.map(notesOf);
    const notes = new Channel<Note>(nodes[0].links, "notes");
    for (let number = 1; number <= 3; number++) {
      for (const { name } of nodes) {
        assert.ok(notes.send(name, { number, text: " é" }));
      }
      if (number === 1) await world.run(100);
    }
    await world.run(100);
    const expected = ["0:1 é", "0:2 é", "0:3 é"];
    assert.deepEqual(heard, [expected, expected, expected]);
  });
});

Deno.test("what is sent in one turn leaves in one write, when the turn is over", async () => {
  await simulate(async (world) => {
    const [one, other] = await makeNodes(world, 2);
    const heard = notesOf(other);
    const notes = new Channel<Note>(one.links, "notes");
    notes.send(other.name, { number: 0 });
    await world.run(100);
    const [connection] = world.network.connections(one.machine, other.machine);
    const written: string[] = [];
    const { write } = connection.client;
    connection.client.write = (bytes) => {
      written.push(fromBytes(bytes));
      return write.call(connection.client, bytes);
    };
    for (let number = 1; number <= 100; number++) {
      notes.send(other.name, { number });
    }
    assert.equal(written.length, 0);
    await Promise.resolve();
    assert.equal(written.length, 1, "without waiting for anything");
    await world.run(100);
    assert.equal(heard.length, 101);
    assert.ok(
      written.filter((text) => !text.includes("PING")).length <= 2,
      "the network may take it in two pieces",
    );
  });
});

Deno.test("a link that breaks is made anew, and nothing of the former one comes behind", async () => {
  await simulate(async (world) => {
    const [one, other] = await makeNodes(world, 2);
    const heard = notesOf(other);
    const notes = new Channel<Note>(one.links, "notes");
    notes.send(other.name, { number: 1 });
    await world.run(2000);
    // The first is still under way when the second link is there.
    world.network.separate(one.machine, other.machine);
    notes.send(other.name, { number: 2 });
    await world.run(1);
    const [connection] = world.network.connections(one.machine, other.machine);
    connection.client.close();
    await world.run(1);
    notes.send(other.name, { number: 3 });
    world.network.heal();
    await world.run(100);
    assert.equal(heard.at(-1), "0:3");
    const numbers = heard.map((note) => Number(note.slice(2)));
    assert.deepEqual(numbers, numbers.toSorted());
  });
});

Deno.test("a node that says nothing is given up, and found again when it is back", async () => {
  await simulate(async (world) => {
    const [one, other] = await makeNodes(world, 2);
    one.links.keep([other.name]);
    await world.run(100);
    assert.equal([...one.links.all()].length, 1);
    assert.equal(one.links.problemWith(other.name), undefined);
    other.actor.stop();
    await world.run(2 * TIMEOUT_MS);
    assert.equal([...one.links.all()].length, 0);
    assert.match(
      one.links.problemWith(other.name) ?? "",
      /no data received|clos/,
    );
    world.time.resume(other.actor);
    await world.run(2 * TIMEOUT_MS);
    assert.equal([...one.links.all()].length, 1);
    other.kill();
    await world.run(10);
    assert.equal([...one.links.all()].length, 0);
    other.start();
    await world.run(2 * TIMEOUT_MS);
    assert.equal([...one.links.all()].length, 1);
    one.links.keep([]);
    await world.run(10);
    assert.deepEqual([...one.links.all(), ...other.links.all()], []);
  });
});

Deno.test("a process that was stopped does not take the others for dead", async () => {
  await simulate(async (world) => {
    const [one, other] = await makeNodes(world, 2);
    one.links.keep([other.name]);
    other.links.keep([one.name]);
    await world.run(100);
    const before = [...other.links.all()].map(({ number }) => number);
    assert.equal(before.length, 2);
    // So short that nobody has given it up.
    other.actor.stop();
    await world.run(0.9 * TIMEOUT_MS);
    world.time.resume(other.actor);
    await world.run(TIMEOUT_MS);
    const after = [...other.links.all()].map(({ number }) => number);
    assert.deepEqual(after, before);
  });
});

Deno.test("nodes with other time-outs keep their links, and notice who is gone", async () => {
  await simulate(async (world) => {
    const [patient, other] = await makeNodes(world, 2);
    patient.timeoutMs = 3600 * TIMEOUT_MS;
    patient.links.keep([other.name]);
    other.links.keep([patient.name]);
    await world.run(100);
    const numbers = () =>
      [patient, other].map(({ links }) =>
        [...links.all()].map(({ number }) => number)
      );
    const before = numbers();
    assert.equal(before.flat().length, 4);
    await world.run(60 * TIMEOUT_MS);
    assert.deepEqual(numbers(), before);
    patient.actor.stop();
    await world.run(60 * TIMEOUT_MS);
    assert.equal([...other.links.all()].length, 0);
  });
});

Deno.test("a node that is asked who it is, and does not answer, is not taken for a stranger", async () => {
  await simulate(async (world) => {
    const [one, other] = await makeNodes(world, 2);
    other.actor.stop();
    one.links.keep([other.name]);
    // A busy machine gets longer for the handshake than a short timeout would allow.
    await world.run(HANDSHAKE_MS_MIN - 100);
    assert.equal(one.links.problemWith(other.name), undefined);
    await world.run(200);
    assert.equal(
      one.links.problemWith(other.name),
      "handshake timed out",
    );
  });
});

Deno.test("questions are answered, or it is said why not", async () => {
  await simulate(async (world) => {
    const [one, other] = await makeNodes(world, 2);
    other.links.answer("who", (text, from) => `${text} ${Number(from.node)} é`);
    other.links.answer("why", () => Promise.reject(new Error("I won't tell")));
    other.links.answer("when", () => new Promise(() => {}));
    const ask = async (question: string) => {
      let result: string | undefined = undefined;
      one.links.ask(other.name, question, "ü").then(
        (answer) => result = answer,
        (error) => result = `error: ${error.message}`,
      );
      const startMs = world.time.nowMs;
      await world.time.runUntil(() => result !== undefined, 10_000);
      return [result, world.time.nowMs - startMs >= TIMEOUT_MS];
    };
    assert.deepEqual(await ask("who"), ["ü 0 é", false]);
    assert.deepEqual(await ask("why"), ["error: I won't tell", false]);
    assert.deepEqual(await ask("where"), [
      "error: the node does not support the request 'where'",
      false,
    ]);
    assert.deepEqual(await ask("when"), ["error: request timed out", true]);
    const lost = one.links.ask(other.name, "when", "");
    const rejected = assert.rejects(lost, /closed|reset/);
    await world.run(10);
    other.kill();
    await world.run(10);
    await rejected;
  });
});

Deno.test("somebody whose name is not known can be asked questions, and nothing else", async () => {
  await simulate(async (world) => {
    const [one, other] = await makeNodes(world, 2);
    other.links.answer("who", () => "me");
    const target = { kind: "tcp", host: "node-1", port: BUS_PORT } as const;
    const asking = one.network.connect(target, 1000).then((stream) =>
      one.links.askUnknownNode(stream, "who", "", TIMEOUT_MS)
    );
    await world.run(100);
    const { from, answer } = await asking;
    assert.deepEqual([from.node, answer], [other.name, "me"]);
    assert.deepEqual([...other.links.all()], []);
  });
});

Deno.test("a node with another secret is told nothing, and both logs say why", async () => {
  await simulate(async (world) => {
    const one = new Node(world, 0);
    const other = new Node(world, 1, "another secret");
    const heard = notesOf(other);
    one.links.answer("who", () => assert.fail("asked by a stranger"));
    one.links.keep([other.name]);
    const target = { kind: "tcp", host: "node-0", port: BUS_PORT } as const;
    const asking = other.network.connect(target, 1000).then((stream) =>
      other.links.askUnknownNode(stream, "who", "", TIMEOUT_MS)
    );
    const refused = assert.rejects(asking, /has a different cluster secret/);
    await world.run(3000);
    await refused;
    new Channel<Note>(one.links, "notes").send(other.name, { number: 1 });
    await world.run(3000);
    assert.deepEqual(heard, []);
    assert.match(
      one.links.problemWith(other.name)!,
      /has a different cluster secret/,
    );
    assert.match(
      one.log.join("\n"),
      /Rejected a cluster bus connection .* cluster secret/,
    );
  });
});

/** Bytes that somebody hears who says this at the cluster's port, until it is closed. */
async function talk(world: World, node: Node, text: string): Promise<string> {
  let heard = "";
  let isClosed = false;
  const stranger = world.network.of(world.operator, node.actor);
  const target = {
    kind: "tcp",
    host: node.machine.name,
    port: BUS_PORT,
  } as const;
  stranger.connect(target, 1000).then(async (stream) => {
    const bytes = toBytes(text);
    const write = async () => {
      for (let sent = 0; sent < bytes.length;) {
        sent += await stream.write(bytes.subarray(sent));
      }
    };
    write().catch(() => {});
    const room = new Uint8Array(1000);
    try {
      for (let count = 1; count > 0;) {
        count = await stream.read(room);
        heard += fromBytes(room.subarray(0, count));
      }
    } catch {
      // Closed with something unread.
    }
    isClosed = true;
  });
  // A silent one has as long as CLUSTER MEET waits: 15 seconds.
  const isOver = await world.time.runUntil(() => isClosed, 16_000);
  assert.ok(isOver, "the stranger was not closed");
  return heard;
}

Deno.test("strangers are closed: after the first wrong byte, when they say too much, or nothing", async () => {
  await simulate(async (world) => {
    const [node] = await makeNodes(world, 1);
    const hello =
      "*4\r\n$4\r\nAIKV\r\n$1\r\n1\r\n$8\r\nmessages\r\n$2\r\nab\r\n";
    const question = "*3\r\n$6\r\nNUMBER\r\n$1\r\n1\r\n$40\r\n";
    // Whoever is closed may miss the end of it.
    const isAllowed = (heard: string) =>
      question.startsWith(heard.slice(0, question.length)) &&
      /^\w{0,40}\r?\n?$/.test(heard.slice(question.length));
    for (
      const text of [
        "",
        "GET / HTTP/1.1\r\n\r\n",
        "*1\r\n$4\r\nPING\r\n",
        "*1\r\n$100000000\r\n",
        `*2\r\n$4\r\nAIKV\r\n$600\r\n${"a".repeat(600)}\r\n`,
        "*4\r\n$4\r\nAIKV\r\n$1\r\n1\r\n$5\r\nother\r\n$1\r\na\r\n",
      ]
    ) assert.equal(await talk(world, node, text), "", text);
    for (
      const text of [
        "",
        "*3\r\n$1\r\nm\r\n$5\r\nnotes\r\n$2\r\n{}\r\n",
        `*5\r\n$5\r\nPROOF\r\n$64\r\n${"0".repeat(64)}\r\n` +
        `$1\r\n1\r\n$1\r\n2\r\n$40\r\n${node.name}\r\n`,
      ]
    ) {
      const heard = await talk(world, node, hello + text);
      assert.ok(isAllowed(heard), JSON.stringify(heard));
    }
  });
});

Deno.test("many strangers do not keep a node out", async () => {
  await simulate(async (world) => {
    const [one, other] = await makeNodes(world, 2);
    const stranger = world.network.of(world.operator, one.actor);
    const target = { kind: "tcp", host: "node-1", port: BUS_PORT } as const;
    for (let i = 0; i < 500; i++) stranger.connect(target, 1000);
    await world.run(10);
    const heard = notesOf(other);
    new Channel<Note>(one.links, "notes").send(other.name, { number: 1 });
    await world.run(10);
    assert.deepEqual(heard, ["0:1"]);
  });
});

Deno.test("idle nodes ping each other in bursts, whenever they were started", async () => {
  await simulate(async (world) => {
    const nodes: Node[] = [];
    for (let index = 0; index < 5; index++) {
      nodes.push(new Node(world, index));
      await world.run(47);
    }
    for (const { links } of nodes) links.keep(nodes.map(({ name }) => name));
    await world.run(2 * TIMEOUT_MS);
    const looksMs = nodes.map(({ links }) => links.heardMs(nodes[0].name));
    assert(Math.min(...looksMs) > 0);
    assert(Math.max(...looksMs) - Math.min(...looksMs) < 5, `${looksMs}`);
  });
});
