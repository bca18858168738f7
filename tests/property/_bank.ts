/**
 * Transfers between accounts in different shards, readers of all accounts, and a check that
 * their history is strictly serializable.
 *
 * An account has a balance and a version, which every transfer raises. Each operation reports
 * the versions that it saw, so the order of all operations on an account is known. The history
 * is strictly serializable if those orders and the order of real time form no cycle.
 */

import { strict as assert } from "node:assert";
import type { SeededRandom } from "../_support/mod.ts";

/** Runs commands in one pipeline; rejects if the connection is lost. Errors are values. */
export type Connection = (
  commands: (string | number)[][],
) => Promise<unknown[]>;

interface Operation {
  readonly start: number;
  readonly end: number;
  /** By account: the version that it made, or read. */
  readonly versions: ReadonlyMap<number, number>;
  readonly isWrite: boolean;
}

const TRANSFER = `
  redis.call('DECRBY', KEYS[1], ARGV[1])
  redis.call('INCRBY', KEYS[2], ARGV[1])
  redis.call('SADD', ARGV[4], ARGV[5])
  local versions = {redis.call('INCR', ARGV[2]), redis.call('INCR', ARGV[3])}
  if ARGV[6] == 'fail' then error('declined') end
  return versions`;

export class Bank {
  readonly accounts: number[];
  readonly #history: Operation[] = [];
  readonly #acknowledged: string[] = [];
  readonly #refused: string[] = [];
  /** Whether each write of a plain pipeline was acknowledged or refused. */
  readonly #marks = new Map<string, boolean>();
  #clock = 0;
  #lastId = 0;
  reads = 0;
  unknown = 0;

  constructor(count: number) {
    this.accounts = Array.from({ length: count }, (_, at) => at);
  }

  get transfers() {
    return this.#acknowledged.length;
  }

  /** The three keys of an account are in different slots. */
  get keys() {
    return this.accounts.flatMap((
      at,
    ) => [`balance${at}`, `version${at}`, `done${at}`]);
  }

  /** One transfer or one reading, at times after a plain pipeline. Rejects with the connection. */
  async act(run: Connection, random: SeededRandom) {
    if (random.chance(0.25)) await this.#mark(run, random);
    if (random.chance(0.25)) await this.read(run);
    else await this.#transfer(run, random);
  }

  /** Writes to every balance's slot without a transaction: local replies wait for forwarded ones. */
  async #mark(run: Connection, random: SeededRandom) {
    const commands = random.shuffle(this.accounts).map((
      at,
    ) => ["SADD", `{balance${at}}marks`, `${++this.#lastId}`]);
    for (const [at, reply] of (await run(commands)).entries()) {
      assert.notEqual(reply, 0, "a write of a pipeline ran twice");
      this.#marks.set(commands[at][2], reply === 1);
    }
  }

  async #verifyMarks(run: Connection) {
    const keys = this.accounts.map((at) => `{balance${at}}marks`);
    const [members] = await run([["SUNION", ...keys]]);
    const stored = new Set(members as string[]);
    assert.deepEqual(
      [...this.#marks].filter(([id, isDone]) => stored.has(id) !== isDone),
      [],
      "writes of pipelines were lost, or refused and done",
    );
  }

  async #transfer(run: Connection, random: SeededRandom) {
    const [from, to] = random.shuffle(this.accounts);
    const amount = random.integer(1, 100);
    const id = `${from}-${++this.#lastId}`;
    const [source, target] = [`balance${from}`, `balance${to}`];
    const counts = [["INCR", `version${from}`], ["INCR", `version${to}`]];
    const note = ["SADD", `done${from}`, id];
    const way = random.pick(["multi", "multi", "watch", "script", "fail"]);
    let commands = [
      ["MULTI"],
      ["DECRBY", source, amount],
      ["INCRBY", target, amount],
      ...[note, ...counts, ["EXEC"]],
    ];
    if (way === "watch") {
      const [watching, ...balances] = await run([
        ["WATCH", source, target],
        ["GET", source],
        ["GET", target],
      ]);
      if ([watching, ...balances].some((one) => one instanceof Error)) {
        return void await run([["UNWATCH"]]);
      }
      commands[1] = ["SET", source, Number(balances[0]) - amount];
      commands[2] = ["SET", target, Number(balances[1]) + amount];
    } else if (way !== "multi") {
      const words = [amount, counts[0][1], counts[1][1], note[1], id, way];
      commands = [["EVAL", TRANSFER, 2, source, target, ...words]];
    }
    const start = ++this.#clock;
    this.unknown++;
    const reply = (await run(commands)).at(-1);
    this.unknown--;
    if (!Array.isArray(reply)) return void this.#refused.push(id);
    const [one, other] = reply.slice(-2);
    assert.ok(one > 0 && other > 0, `a transfer replied ${reply}`);
    this.#acknowledged.push(id);
    const versions = new Map([[from, one], [to, other]]);
    this.#history.push({ start, end: ++this.#clock, versions, isWrite: true });
  }

  /** Reads all accounts at once; false if that was refused. */
  async read(run: Connection) {
    const start = ++this.#clock;
    const keys = this.accounts.flatMap((
      at,
    ) => [`balance${at}`, `version${at}`]);
    const [values] = await run([["MGET", ...keys]]);
    if (!Array.isArray(values)) return false;
    const sum = this.accounts.reduce(
      (sum, at) => sum + Number(values[2 * at]),
      0,
    );
    assert.equal(sum, 0, "the sum of the balances has changed");
    const versions = new Map(
      this.accounts.map((at) => [at, Number(values[2 * at + 1])]),
    );
    this.#history.push({ start, end: ++this.#clock, versions, isWrite: false });
    this.reads++;
    return true;
  }

  /** To be called when all is well again and nobody transfers. */
  async verify(run: Connection) {
    assert.ok(await this.read(run), "the accounts cannot be read");
    const sets = await run(
      this.accounts.map((at) => ["SMEMBERS", `done${at}`]),
    );
    const done = new Set(sets.flatMap((members) => [...members as string[]]));
    assert.deepEqual(
      this.#acknowledged.filter((id) => !done.has(id)),
      [],
      "lost",
    );
    assert.deepEqual(this.#refused.filter((id) => done.has(id)), [], "refused");
    const versions = [...this.#history.at(-1)!.versions.values()];
    assert.equal(versions.reduce((a, b) => a + b), 2 * done.size, "half done");
    assertSerializable(this.#history);
    await this.#verifyMarks(run);
  }
}

/** Kahn's algorithm over the operations, the versions and the moments of real time. */
function assertSerializable(history: readonly Operation[]) {
  const edges = new Map<unknown, unknown[]>();
  const incoming = new Map<unknown, number>();
  const link = (from: unknown, to: unknown) => {
    if (!edges.get(from)?.push(to)) edges.set(from, [to]);
    incoming.set(from, incoming.get(from) ?? 0);
    incoming.set(to, (incoming.get(to) ?? 0) + 1);
  };
  const written = new Set<string>();
  const last = history.at(-1)!;
  for (let moment = 0; moment < last.end; moment++) link(moment, moment + 1);
  // An account's version begins and ends, in turn.
  for (const [account, count] of last.versions) {
    for (let version = 0; version <= count; version++) {
      link(`${account} ${version} begins`, `${account} ${version} ends`);
      link(`${account} ${version} ends`, `${account} ${version + 1} begins`);
    }
  }
  for (const operation of history) {
    link(operation.start, operation);
    link(operation, operation.end);
    for (const [account, version] of operation.versions) {
      const name = `${account} ${version}`;
      if (operation.isWrite) {
        assert.ok(!written.has(name), `two transfers made version ${name}`);
        written.add(name);
        link(`${account} ${version - 1} ends`, operation);
        link(operation, `${name} begins`);
      } else {
        link(`${name} begins`, operation);
        link(operation, `${name} ends`);
      }
    }
  }
  const ready = [...incoming].filter(([, count]) => count === 0).map(([one]) =>
    one
  );
  for (const node of ready) {
    for (const next of edges.get(node) ?? []) {
      incoming.set(next, incoming.get(next)! - 1);
      if (incoming.get(next) === 0) ready.push(next);
    }
  }
  assert.equal(
    ready.length,
    incoming.size,
    "the history is not strictly serializable",
  );
}
