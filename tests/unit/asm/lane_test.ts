import assert from "node:assert/strict";
import { kernelsOf } from "../../../src/core/kernels.ts";
import { SeededRandom, testSeed } from "../../_support/mod.ts";
import { slotOfKey } from "../../_support/slots.ts";
import { bytes } from "./_kernels.ts";
import { KeySpace, LAYOUTS } from "./_keyspace.ts";
import { encode, join } from "./resp/_harness.ts";

const READS = 1;
const WRITES = 2;
const SLOTS = 8;
const NEED_MORE = -1;
const PROTOCOL_ERROR = -2;
const UNKNOWN = -4;
const OUTPUT_FULL = -5;

const { call: exports, memory } = new KeySpace();
const KERNELS = kernelsOf(exports as never, memory.buffer as ArrayBuffer);

/** The command of a kernel has its number as id. */
function id(name: string): number {
  return KERNELS.get(name)!;
}
/** Id of a command without a kernel. */
const OTHER = 1000;

/** A client whose commands go down the lane. */
class LaneSpace extends KeySpace {
  readonly #state: number;
  readonly #output: number;

  constructor(mode = READS | WRITES, hasSlots = false) {
    super({ hasSlots });
    const { call } = this;
    for (const [name, kernel] of KERNELS) {
      call.nameAdd(this.put(name), name.length, kernel, kernel, 0);
    }
    call.nameAdd(this.put("other"), 5, OTHER, 0, 0);
    this.#state = this.alloc(32);
    this.view(this.#state, 32).fill(0);
    this.#output = call.outputNew();
    call.outputSelect(this.#output);
    call.replySetProtocol(2);
    call.laneMode(0, mode);
  }

  /** Puts bytes before the lane. */
  input(data: Uint8Array): void {
    this.call.laneInput(this.#state, this.put(data), data.length);
  }

  /** Calls, last kernel, whether only that one ran, unread bytes, their address. */
  report(): number[] {
    const bytes = this.view(this.call.laneReport(), 20).slice();
    return [...new Uint32Array(bytes.buffer)];
  }

  /** What has been replied since the last call. */
  replies(): string {
    const { call } = this;
    const length = call.outputLength(this.#output);
    const all = this.text(call.outputStart(this.#output), length);
    call.outputClear(this.#output);
    return all;
  }

  /** Replies, and behind them the command that needs its handler, if one does. */
  outcome(): string {
    const { call } = this;
    const result = call.laneNext();
    if (result === NEED_MORE) return this.replies();
    if (result === PROTOCOL_ERROR) return `${this.replies()}error`;
    const args = Array.from(
      { length: call.frameCount() },
      (_, i) => this.text(call.argPtr(i), call.argLength(i)),
    );
    return `${this.replies()}\n!${result} ${args.join()}\n`;
  }

  /** `outcome` until the input is used up, or an error ends it. */
  outcomes(): string {
    let all = "";
    let one: string;
    do all += one = this.outcome(); while (one.includes("\n!"));
    return all;
  }

  /** Drops a command that has begun. */
  forget(): void {
    this.call.parserReset(this.#state);
  }

  /** The reply to a command, or the id of the one that bailed. */
  run(...args: string[]): string | number {
    this.input(encode(...args));
    const result = this.call.laneNext();
    const reply = this.replies();
    if (result === NEED_MORE) return reply;
    assert.equal(reply, "", "a kernel that bails says nothing");
    return result;
  }
}

Deno.test("kernels reply as their handlers do", () => {
  const lane = new LaneSpace();
  const expected: [string[], string][] = [
    [["PING"], "+PONG\r\n"],
    [["ping", "hello"], "$5\r\nhello\r\n"],
    [["ECHO", ""], "$0\r\n\r\n"],
    [["GET", "k"], "$-1\r\n"],
    [["SET", "k", "v"], "+OK\r\n"],
    [["GET", "k"], "$1\r\nv\r\n"],
    [["STRLEN", "k"], ":1\r\n"],
    [["STRLEN", "absent"], ":0\r\n"],
    [["INCR", "n"], ":1\r\n"],
    [["DECR", "n"], ":0\r\n"],
    [["INCRBY", "n", "-7"], ":-7\r\n"],
    [["MSET", "a", "1", "b", "2", "a", "3"], "+OK\r\n"],
    [["MGET", "a", "absent", "b"], "*3\r\n$1\r\n3\r\n$-1\r\n$1\r\n2\r\n"],
    [["EXISTS", "a", "a", "absent", "b"], ":3\r\n"],
    [["DEL", "a", "a", "absent", "b"], ":2\r\n"],
    [["SADD", "s", "17"], ":1\r\n"],
    [["SADD", "s", "17"], ":0\r\n"],
    [["SADD", "s", "x"], ":1\r\n"],
    [["SISMEMBER", "s", "17"], ":1\r\n"],
    [["SISMEMBER", "s", "1"], ":0\r\n"],
    [["SISMEMBER", "absent", "x"], ":0\r\n"],
    [["RPUSH", "l", "a", "b"], ":2\r\n"],
    [["LPUSH", "l", "17"], ":3\r\n"],
    [["LLEN", "l"], ":3\r\n"],
    [["LPOP", "l"], "$2\r\n17\r\n"],
    [["RPOP", "l"], "$1\r\nb\r\n"],
    [["RPOP", "l"], "$1\r\na\r\n"],
    [["EXISTS", "l"], ":0\r\n"],
    [["LPOP", "l"], "$-1\r\n"],
    [["LLEN", "l"], ":0\r\n"],
    [["HSET", "h", "f", "17"], ":1\r\n"],
    [["HSET", "h", "f", "x"], ":0\r\n"],
    [["HSET", "h", "g", "17"], ":1\r\n"],
    [["HGET", "h", "f"], "$1\r\nx\r\n"],
    [["HGET", "h", "g"], "$2\r\n17\r\n"],
    [["HSET", "h", "f", "y", "i", "z"], ":1\r\n"],
    [["HMSET", "h", "f", "x", "i", "z"], "+OK\r\n"],
    [["HGET", "h", "absent"], "$-1\r\n"],
    [["HGET", "absent", "f"], "$-1\r\n"],
    [["ZADD", "z", "1", "a", "2.5", "b"], ":2\r\n"],
    [["ZADD", "z", "3", "a"], ":0\r\n"],
    [["ZADD", "z", "-inf", "c", "3", "a"], ":1\r\n"],
    [["ZSCORE", "z", "b"], "$3\r\n2.5\r\n"],
    [["ZSCORE", "z", "absent"], "$-1\r\n"],
    [["ZSCORE", "absent", "a"], "$-1\r\n"],
    [["ZPOPMIN", "z"], "*2\r\n$1\r\nc\r\n$4\r\n-inf\r\n"],
    [["ZPOPMAX", "z"], "*2\r\n$1\r\na\r\n$1\r\n3\r\n"],
    [["ZPOPMAX", "z"], "*2\r\n$1\r\nb\r\n$3\r\n2.5\r\n"],
    [["ZPOPMIN", "z"], "*0\r\n"],
    [["EXISTS", "z"], ":0\r\n"],
    [["SADD", "one", "17"], ":1\r\n"],
    [["SPOP", "one"], "$2\r\n17\r\n"],
    [["SPOP", "one"], "$-1\r\n"],
    [["EXISTS", "one"], ":0\r\n"],
    [["RPUSH", "l", "a", "b", "c"], ":3\r\n"],
    [["LRANGE", "l", "0", "-1"], "*3\r\n$1\r\na\r\n$1\r\nb\r\n$1\r\nc\r\n"],
    [
      ["LRANGE", "l", "-2", "9223372036854775807"],
      "*2\r\n$1\r\nb\r\n$1\r\nc\r\n",
    ],
    [["LRANGE", "l", "-9223372036854775808", "0"], "*1\r\n$1\r\na\r\n"],
    [["LRANGE", "l", "2", "1"], "*0\r\n"],
    [["LRANGE", "l", "3", "5"], "*0\r\n"],
    [["LRANGE", "l", "0", "-4"], "*0\r\n"],
    [["LRANGE", "absent", "0", "-1"], "*0\r\n"],
    [["XADD", "x", "*", "f", "v"], "$9\r\n1000000-0\r\n"],
    [["XADD", "x", "*", "f", "v", "g", "w"], "$9\r\n1000000-1\r\n"],
    [["XADD", "x", "MaxLen", "~", "3", "*", "f", "v"], "$9\r\n1000000-2\r\n"],
  ];
  for (const [args, reply] of expected) {
    assert.equal(lane.run(...args), reply, args.join(" "));
  }
  lane.check();
});

Deno.test("a kernel leaves to its handler what needs policy", () => {
  const lane = new LaneSpace();
  lane.run("SET", "text", "abc");
  lane.run("SET", "max", "9223372036854775807");
  lane.run("SET", "past", "v");
  lane.run("HSET", "large", "f", "v".repeat(100));
  lane.expireAt(0, "past", 999_999);
  const bailing = [
    ...[["GET"], ["GET", "a", "b"], ["SET", "k"], ["SET", "k", "v", "GET"]],
    ...[["SET", "k", "v", "PX", "0"], ["SET", "k", "v", "PX", "5", "EX", "5"]],
    ...[["SET", "k", "v", "EX"], ["SET", "k", "v", "PX", `${2n ** 62n}`]],
    ...[["EXPIRE", "past", "5"], ["EXPIRE", "text", "0"], ["TTL", "past"]],
    ...[["PEXPIRE", "text", "5", "NO"], ["PEXPIRE", "text", "-1"]],
    ...[["PING", "a", "b"], ["ECHO"], ["STRLEN"], ["MGET"], ["EXISTS"]],
    ...[["DEL"], ["MSET", "a"], ["MSET", "a", "1", "b"], ["MSET"]],
    ...[["INCR", "text"], ["INCR", "max"], ["DECR"], ["INCRBY", "n", "x"]],
    ...[["INCRBY", "n", "1.5"], ["INCRBY", "n", " 1"], ["INCRBY", "n"]],
    ...[["GET", "past"], ["SET", "past", "v"], ["DEL", "text", "past"]],
    ...[["MGET", "text", "past"], ["EXISTS", "past"], ["STRLEN", "past"]],
    ...[["INCR", "past"], ["MSET", "text", "1", "past", "2"]],
    ...[["SET", "k", "v".repeat(70_000)], ["SET", "k".repeat(70_000), "v"]],
    ...[["SADD", "text", "x"], ["SADD", "past", "x"], ["SADD", "s"]],
    ...[["SADD", "s", "a", "v".repeat(70_000)], ["SADD", "text", "a", "b"]],
    ...[["SISMEMBER", "text", "x"], ["SISMEMBER", "past", "x"]],
    ...[["SISMEMBER", "text"], ["GET", "s", "x"]],
    ...[["LPUSH", "text", "x"], ["RPUSH", "past", "x"], ["RPUSH", "l"]],
    ...[["LPUSH", "l", "a", "v".repeat(70_000)], ["LPOP", "text"]],
    ...[["RPOP", "past"], ["LPOP", "l", "0"], ["LPOP"], ["LLEN", "text"]],
    ...[["LLEN", "past"], ["LLEN"], ["LREM", "text", "0", "x"]],
    ...[["LREM", "l", `${-(2n ** 63n)}`, "x"], ["RPOPLPUSH", "text", "l"]],
    ...[["LMOVE", "l", "l", "left", "up"], ["LMOVE", "l", "l", "left"]],
    ...[["SREM", "text", "x"], ["SCARD", "past"], ["SCARD", "s", "x"]],
    ...[["HMGET", "text", "f"], ["HGETALL", "past"], ["HLEN", "text"]],
    ...[["HEXISTS", "text", "f"], ["HDEL", "text", "f"], ["HDEL", "h"]],
    ...[["HINCRBY", "large", "f", "1"], ["HINCRBY", "h", "f", "x"]],
    ...[["HGET", "text", "f"], ["HGET", "past", "f"], ["HGET", "h"]],
    ...[["HGET", "h", "f", "g"], ["HSET", "text", "f", "v"], ["HSET", "h"]],
    ...[["HSET", "past", "f", "v"], ["HSET", "h", "f", "v".repeat(70_000)]],
    ...[["HSET", "h", "f", "v", "g"], ["HMSET", "h", "f", "v", "g"]],
    ...[["HMSET", "text", "f", "v"]],
    ...[["ZADD", "text", "1", "m"], ["ZADD", "past", "1", "m"]],
    ...[
      ["ZADD", "z", "NX", "GT", "1", "m"],
      ["ZADD", "z", "NX", "1", "m", "2"],
    ],
    ...[["ZADD", "z", "nan", "m"], ["ZADD", "z", "1", "m", "x", "n"]],
    ...[["ZADD", "z", "1"], ["ZADD", "z", "1", "v".repeat(70_000)]],
    ...[["ZSCORE", "text", "m"], ["ZSCORE", "past", "m"], ["ZSCORE", "z"]],
    ...[["ZPOPMIN", "text"], ["ZPOPMIN", "past"], ["ZPOPMIN", "z", "0"]],
    ...[["ZREM", "text", "m"], ["ZCARD", "past"], ["ZRANGE", "text", "0", "1"]],
    ...[["ZRANGE", "z", "0", "1", "REV", "REV"], ["ZRANGE", "z", "x", "1"]],
    ...[["ZRANGEBYSCORE", "z", "x", "1"], ["ZRANGEBYSCORE", "z", "0", "nan"]],
    ...[["ZRANGEBYSCORE", "z", "0", "1", "LIMIT", "0", "x"]],
    ...[["ZRANGEBYSCORE", "z", "0", "1", "WITHSCORE"]],
    ...[["XTRIM", "text", "MAXLEN", "~", "5"], ["XTRIM", "x", "MAXLEN", "0"]],
    ...[["ZPOPMAX", "text"], ["ZPOPMAX"], ["SPOP", "text"], ["SPOP", "past"]],
    ...[["SPOP", "s", "1"], ["SPOP"], ["LRANGE", "text", "0", "1"]],
    ...[["LRANGE", "past", "0", "1"], ["LRANGE", "l", "x", "1"]],
    ...[["LRANGE", "l", "0", "1.5"], ["LRANGE", "l", "0"]],
    ...[["XADD", "text", "*", "f", "v"], ["XADD", "past", "*", "f", "v"]],
    ...[["XADD", "x", "1-1", "f", "v"], ["XADD", "x", "*", "f"]],
    ...[["XADD", "x", "*"], ["XADD", "x", "*", "f", "v", "g"]],
    ...[["XADD", "x", "NOMKSTREAM", "*", "f", "v"]],
    ...[["XADD", "x", "MAXLEN", "~", "0", "*", "f", "v"]],
    ...[["XADD", "x", "MAXLEN", "~", "-1", "*", "f", "v"]],
    ...[["XADD", "x", "MAXLEN", "=", "5", "*", "f", "v"]],
    ...[["XADD", "x", "MAXLEN", "~", "5", "*", "f"]],
    ...[["XADD", "x", "MAXLEN", "~", "5", "1-1", "f", "v"]],
    ...[["XADD", "x", "MAXLEN", "~", "five", "*", "f", "v"]],
    ...[["XADD", "x", "MINIDS", "~", "5", "*", "f", "v"]],
    ...[["XADD", "x", "*", "f", "v".repeat(70_000)]],
  ];
  for (const args of bailing) {
    const name = args.join(" ").slice(0, 40);
    assert.equal(lane.run(...args), id(args[0].toLowerCase()), name);
    assert.equal(lane.call.frameCount(), args.length);
  }
  assert.equal(lane.getText(0, "text"), "abc");
  assert.equal(lane.getText(0, "max"), "9223372036854775807");
  assert.equal(lane.call.databaseKeys(0), 4, "nothing was changed");
});

Deno.test("a kernel leaves to its handler what many elements are looked at for", () => {
  const lane = new LaneSpace();
  const most = 1024;
  const numbers = Array.from({ length: most }, (_, i) => String(i));
  const pairs = numbers.flatMap((number) => [number, number]);
  lane.run("RPUSH", "l", ...numbers);
  lane.run("ZADD", "z", ...pairs);
  // More at once than a small hash may hold are the handler's.
  lane.run("HSET", "h", ...pairs.slice(0, most));
  lane.run("HSET", "h", ...pairs.slice(most));
  const commands = [
    ["LRANGE", "l", "0", "-1"],
    ["LREM", "l", "1", "none"],
    ["ZRANGE", "z", "0", "-1"],
    ["ZRANGEBYSCORE", "z", "-inf", "inf"],
    ["HGETALL", "h"],
  ];
  for (const args of commands) {
    assert.equal(typeof lane.run(...args), "string", args[0]);
  }
  lane.run("RPUSH", "l", "more");
  lane.run("ZADD", "z", "1", "more");
  lane.run("HSET", "h", "more", "1");
  for (const args of commands) {
    assert.equal(lane.run(...args), id(args[0].toLowerCase()), args[0]);
  }
});

Deno.test("HGET leaves a field past its time to its handler", () => {
  const lane = new LaneSpace();
  const { call } = lane;
  lane.run("HSET", "h", "f", "v");
  const entry = lane.entry(0, "h");
  assert.equal(call.hashAllowExpiry(entry), 1);
  const field = lane.put("f");
  assert.equal(
    call.hashExpireField(0, entry, field, 1, 1_000_005, 0),
    1,
  );
  assert.equal(lane.run("HGET", "h", "f"), "$1\r\nv\r\n");
  call.setClock(1_000_006);
  assert.equal(lane.run("HGET", "h", "f"), id("hget"));
  assert.equal(call.hashCount(entry), 1);
});

Deno.test("a closed lane runs nothing, a half-open one only reads", () => {
  const closed = new LaneSpace(0);
  for (const name of KERNELS.keys()) {
    assert.equal(closed.run(name, "k"), id(name));
  }
  const reading = new LaneSpace(READS);
  const writing = [
    ...["set", "incr", "decr", "incrby", "mset", "del", "sadd", "hset"],
    ...["zadd", "zpopmin", "zpopmax", "spop", "xadd", "lpush", "rpop"],
  ];
  for (const name of writing) {
    const expected = id(name);
    assert.equal(reading.run(name, "k", "1", "x"), expected, name);
    assert.equal(reading.run(name, "k"), expected, name);
  }
  assert.equal(reading.run("GET", "k"), "$-1\r\n");
});

Deno.test("a pipeline runs until a command needs its handler", () => {
  const lane = new LaneSpace();
  const { call } = lane;
  lane.input(join([
    encode("SET", "a", "1"),
    encode("INCR", "a"),
    encode("OTHER", "x"),
    encode("GET", "a"),
    bytes("PING\r\n\r\n*0\r\n"),
    encode("NONSENSE"),
    encode("GET", "a"),
    bytes("*2\r\n$3\r\nGET\r\n$1"),
  ]));
  assert.equal(call.laneNext(), OTHER);
  assert.equal(lane.replies(), "+OK\r\n:2\r\n");
  assert.equal(call.laneNext(), UNKNOWN);
  assert.equal(lane.replies(), "$1\r\n2\r\n+PONG\r\n");
  assert.equal(call.laneNext(), NEED_MORE);
  assert.equal(lane.replies(), "$1\r\n2\r\n");
  const [calls, last, kernels, left, position] = lane.report();
  assert.equal(left, 15);
  assert.equal(lane.text(position, 4), "*2\r\n");
  assert.equal(calls, 5);
  assert.equal(call.laneCallsOf(id("get")), 2, "GET ran twice");
  assert.equal(last, id("get"));
  assert.equal(kernels, 4, "SET, INCR, GET and PING");
  call.laneReset();
  assert.equal(lane.report()[0] + call.laneCallsOf(id("get")), 0);
});

Deno.test("what is no protocol, and too much output, end the lane", () => {
  const lane = new LaneSpace();
  lane.input(bytes("*1\r\n+PING\r\n"));
  assert.equal(lane.call.laneNext(), PROTOCOL_ERROR);
  const full = new LaneSpace();
  full.call.laneLimits(20, 0);
  full.input(join(Array.from({ length: 10 }, () => encode("PING"))));
  assert.equal(full.call.laneNext(), OUTPUT_FULL);
  assert.equal(full.replies(), "+PONG\r\n".repeat(3));
  assert.equal(full.call.laneNext(), OUTPUT_FULL);
});

Deno.test("only what changed something is an effect", () => {
  const lane = new LaneSpace();
  const { call } = lane;
  call.effectsRecord(1);
  const effects = (...args: string[]) => {
    lane.run(...args);
    if (call.effectsLength() === 0) return "";
    assert.equal(call.effectsCount(), 1);
    const text = lane.text(call.effectsData(), call.effectsLength());
    call.effectsReset();
    return text;
  };
  assert.equal(effects("GET", "k"), "");
  assert.equal(effects("DEL", "k"), "");
  const encoded = (...args: string[]) => {
    const data = encode(...args);
    return lane.text(lane.put(data), data.length);
  };
  // Each command, and what it amounts to where that is something else.
  const changing: [string[], string[]?][] = [
    [["SET", "k", "1"]],
    [["INCR", "k"]],
    [["MSET", "a", "1"]],
    [["DEL", "k", "a"]],
    [["SADD", "s", "17"]],
    [["SPOP", "s"], ["SREM", "s", "17"]],
    [["ZADD", "z", "1", "m"]],
    [["ZPOPMAX", "z"]],
    [["XADD", "x", "*", "f", "v"], ["XADD", "x", "1000000-0", "f", "v"]],
    [["SET", "k", "v", "nx", "ex", "5"], ["SET", "k", "v", "PXAT", "1005000"]],
    [["SET", "n", "v", "NX"]],
    [["EXPIRE", "k", "7"], ["PEXPIREAT", "k", "1007000"]],
    [["PEXPIRE", "k", "7"], ["PEXPIREAT", "k", "1000007"]],
    [["RPUSH", "l", "a", "b"]],
    [["RPOPLPUSH", "l", "l"]],
    [["LMOVE", "l", "other", "LEFT", "RIGHT"]],
    [["LREM", "l", "0", "a"]],
    [["HSET", "h", "f", "1"]],
    [["HINCRBY", "h", "f", "1"]],
    [["HDEL", "h", "f"]],
  ];
  for (const [args, amount = args] of changing) {
    assert.equal(effects(...args), encoded(...amount), args.join(" "));
  }
  effects("ZADD", "z", "1", "m");
  for (
    const args of [["ZADD", "z", "1", "m"], ["SPOP", "s"], ["ZPOPMIN", "none"]]
  ) assert.equal(effects(...args), "", args.join(" "));
});

Deno.test("writes bail above maxmemory, and near the ceiling", () => {
  const lane = new LaneSpace();
  const { call } = lane;
  lane.run("SET", "k", "1");
  call.laneLimits(1_000_000, 1);
  assert.equal(lane.run("SET", "k", "2"), id("set"));
  assert.equal(lane.run("INCR", "k"), id("incr"));
  assert.equal(lane.run("GET", "k"), "$1\r\n1\r\n");
  assert.equal(lane.run("DEL", "absent"), ":0\r\n", "deleting needs none");
  call.laneLimits(1_000_000, 0);
  const pages = () => call.memoryReserved() / 65536;
  call.memoryLimitPages(pages() + 1_000);
  assert.equal(lane.run("SET", "k", "2"), id("set"));
  call.memoryLimitPages(pages() + 1_200);
  assert.equal(lane.run("SET", "k", "2"), "+OK\r\n");
  const ballast = call.alloc(1_000 * 65_536);
  assert.equal(lane.run("SET", "k", "3"), id("set"));
  call.free(ballast);
  assert.equal(lane.run("SET", "k", "3"), "+OK\r\n", "freed pages count");
});

Deno.test("only real accesses renew the access time", () => {
  const lane = new LaneSpace();
  const { call } = lane;
  lane.run("SET", "k", "1");
  const entry = lane.entry(0, "k");
  call.setClock(1_060_000);
  lane.run("EXISTS", "k");
  assert.equal(call.idleSeconds(entry), 60, "EXISTS is no access");
  for (const args of [["GET", "k"], ["STRLEN", "k"], ["MGET", "k"]]) {
    call.entrySetLru(entry, 0);
    lane.run(...args);
    assert.equal(call.idleSeconds(entry), 0, args[0]);
  }
});

Deno.test("a long pipeline sees its own changes to a few keys", () => {
  const lane = new LaneSpace();
  const commands: string[][] = [];
  for (let i = 0; i < 400; i++) {
    const key = `k${i % 7}`;
    commands.push(
      ["SET", key, `${i}`],
      ["GET", key],
      ["DEL", key],
      ["GET", key],
    );
    commands.push(["INCR", `grow:${i}`], ["GET", `grow:${i}`]);
  }
  lane.input(join(commands.map((args) => encode(...args))));
  assert.equal(lane.call.laneNext(), NEED_MORE);
  let expected = "";
  for (let i = 0; i < 400; i++) {
    const value = String(i);
    expected += `+OK\r\n$${value.length}\r\n${value}\r\n:1\r\n$-1\r\n`;
    expected += ":1\r\n$1\r\n1\r\n";
  }
  assert.equal(lane.replies(), expected);
  lane.check();
});

/** What comes of commands that arrive one at a time. */
function oneByOne(lane: LaneSpace, commands: readonly Uint8Array[]): string {
  return commands.map((one) => {
    lane.input(one);
    return lane.outcome();
  }).join("");
}

for (const { as, hasSlots } of LAYOUTS) {
  Deno.test(`commands parsed ahead are those that the parser takes, keys ${as}`, () => {
    const random = new SeededRandom(testSeed());
    const text = () => "x".repeat(random.pick([0, 1, 9, 10, 99, 100, 250]));
    const key = () => random.pick(["k", "key:", text()]) + random.integer(1, 3);
    const makers: (() => Uint8Array)[] = [
      () => encode("SET", key(), text()),
      () => encode("GET", key()),
      () => encode("get", key()),
      () => encode("DEL", key(), key()),
      () => encode("ECHO", text()),
      () => encode("PING"),
      () =>
        encode("MGET", ...Array.from({ length: random.pick([12, 40]) }, key)),
      () => encode("OTHER", key(), text()),
      () => encode("other"),
      () => encode("nonsense", key()),
      () => bytes("PING inline\r\n"),
      () => bytes("*0\r\n"),
    ];
    const errors = [
      "*1\r\n$04\r\nPING\r\n",
      "*:\r\n$4\r\nPING\r\n",
      "*1\r\n$:\r\n",
    ];
    const together = new LaneSpace(READS | WRITES, hasSlots);
    const single = new LaneSpace();
    for (let round = 0; round < 200; round++) {
      const commands = Array.from({ length: 50 }, () => random.pick(makers)());
      const isCut = random.chance(0.5);
      const cut = join(commands).subarray(0, -1);
      if (isCut) commands.pop();
      else if (random.chance(0.5)) commands.push(bytes(random.pick(errors)));
      together.input(isCut ? cut : join(commands));
      assert.equal(
        together.outcomes(),
        oneByOne(single, commands),
        `seed ${random.seed}, round ${round}`,
      );
      if (isCut) together.forget();
    }
    together.check();
  });

  Deno.test(`members looked for ahead are found as one by one, keys ${as}`, () => {
    const random = new SeededRandom(testSeed());
    const member = () => `m${random.integer(1, 900)}`;
    const families: (() => string[])[][] = [
      [
        () => ["SADD", "set", member()],
        () => ["SISMEMBER", "set", member()],
        () => ["GET", "set"],
      ],
      [
        () => ["HSET", "hash", member(), member()],
        () => ["HGET", "hash", member()],
        () => ["DEL", "hash", "other"],
      ],
      [
        () => ["ZADD", "zset", `${random.integer(1, 9)}`, member()],
        () => ["ZSCORE", "zset", member()],
        () => ["ZPOPMIN", "zset"],
      ],
    ];
    const together = new LaneSpace(READS | WRITES, hasSlots);
    const single = new LaneSpace();
    for (let round = 0; round < 300; round++) {
      const makers = random.pick(families);
      const weights = [20, 5, random.chance(0.1) ? 1 : 0] as const;
      const commands = Array.from({ length: 50 }, () => {
        const make = random.pickWeighted(
          makers.map((one, index) => [weights[index], one] as const),
        );
        return encode(...make());
      });
      together.input(join(commands));
      assert.equal(
        together.outcomes(),
        oneByOne(single, commands),
        `seed ${random.seed}, round ${round}`,
      );
    }
    together.check();
  });
}

Deno.test("in a cluster, kernels run for keys of one slot that is served", () => {
  const space = new LaneSpace(READS | WRITES | SLOTS, true);
  const serve = (tag: string, isServed: number) => {
    const slot = slotOfKey(tag);
    space.view(space.call.laneSlots(), 16384)[slot] = isServed;
  };
  const run = (...words: string[]) => {
    space.input(encode(...words));
    return space.outcomes();
  };
  const left = (name: string) => `\n!${id(name)} ${name}`;
  assert.equal(run("ping"), "+PONG\r\n");
  assert.equal(run("set", "{a}1", "v"), `${left("set")},{a}1,v\n`);
  serve("a", 1);
  assert.equal(run("set", "{a}1", "v"), "+OK\r\n");
  assert.equal(run("get", "{a}1"), "$1\r\nv\r\n");
  assert.equal(run("get", "{b}1"), `${left("get")},{b}1\n`);
  assert.equal(run("mset", "{a}1", "{b}", "{a}2", "w"), "+OK\r\n");
  assert.equal(run("mget", "{a}1", "{a}2"), "*2\r\n$3\r\n{b}\r\n$1\r\nw\r\n");
  serve("b", 1);
  for (
    const words of [
      ["mget", "{a}1", "{b}2"],
      ["del", "{a}1", "{a}2", "{b}2"],
      ["exists", "{b}1", "{a}2"],
      ["mset", "{a}1", "v", "{b}2", "v"],
      ["rpoplpush", "{a}list", "{b}list"],
      ["lmove", "{a}list", "{b}list", "left", "left"],
    ]
  ) assert.equal(run(...words), `${left(words[0])},${words.slice(1)}\n`);
  assert.equal(run("lmove", "{a}list", "{a}other", "left", "left"), "$-1\r\n");
  serve("a", 0);
  assert.equal(run("get", "{a}1"), `${left("get")},{a}1\n`);
  // A log, or a master, is not asked.
  space.call.laneMode(0, READS | WRITES);
  assert.equal(run("mget", "{a}1", "{b}1"), "*2\r\n$3\r\n{b}\r\n$-1\r\n");
  space.check();
});
