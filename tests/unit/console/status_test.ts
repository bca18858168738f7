import { strict as assert } from "node:assert";
import { parseInfo } from "../../../console/overview/info.ts";
import { warningsOf } from "../../../console/overview/warnings.ts";
import { ReplyError } from "../../../console/session.ts";
import { ServerStatus } from "../../../console/status/server_status.ts";
import { writeWarnings } from "../../../console/status/write_warnings.ts";

const fields = (text) => parseInfo(text.replaceAll(" ", "\r\n"));
const lines = (warnings) =>
  warnings.map(({ effect, cause }) => `${effect}: ${cause}`).join("\n");

const FULL = "maxmemory:100 used_memory:120 current_eviction_exceeded_time:9";
const REPLICA = "role:slave master_host:10.0.0.1 master_port:6379";
const STALE = `${REPLICA} slave_read_only:0 master_link_status:down`;
const NODE = `${REPLICA} slave_read_only:1 cluster_enabled:1`;
const LSM = "lsm_file_bytes:0";
const RDB_FAILED = "rdb_last_bgsave_status:err";

/** INFO, options, and the warning; null where writes are accepted. */
const CASES = [
  ["role:master maxmemory:0 paused_actions:none", {}, null],
  ["loading:1 loading_loaded_perc:41.70", {}, /refused: .* loading .*41 %/],
  [`${FULL} maxmemory_policy:noeviction`, {}, /refused: memory is full/],
  [`${FULL} maxmemory_policy:volatile-lru`, {}, /volatile-lru finds no key/],
  [
    `${FULL} maxmemory_policy:noeviction aikv_maxmemory_policies:default=noeviction,db1=allkeys-lru`,
    {},
    /allkeys-lru in db1 finds no key/,
  ],
  [`${FULL} maxmemory_policy:noeviction ${LSM}`, {}, null],
  [`${FULL} ${LSM} lsm_last_checkpoint_status:err`, {}, /checkpoint failed/],
  ["aof_last_write_status:err", {}, /refused: the append-only file/],
  [`aof_last_write_status:err ${LSM}`, {}, /refused: the write-ahead log/],
  [RDB_FAILED, { save: "60 1" }, /^Writes are refused: the last snapshot/],
  [RDB_FAILED, {}, /^Writes may be refused/],
  [RDB_FAILED, { save: "" }, null],
  [RDB_FAILED, { save: "60 1", "stop-writes-on-bgsave-error": "no" }, null],
  [`${RDB_FAILED} ${LSM}`, { save: "60 1" }, null],
  [`${REPLICA} slave_read_only:1`, {}, /read-only replica.* 10.0.0.1:6379/],
  [STALE, { "replica-serve-stale-data": "yes" }, null],
  [STALE, { "replica-serve-stale-data": "no" }, /^Reads and writes .* link/],
  [NODE, { "cluster-forward": "yes" }, null],
  [NODE, { "cluster-forward": "no" }, /^Writes are redirected/],
  ["min_slaves_good_slaves:1", { "min-replicas-to-write": "2" }, /too few/],
  ["min_slaves_good_slaves:2", { "min-replicas-to-write": "2" }, null],
  ["min_slaves_good_slaves:0", {}, /too few replicas/],
  [`${REPLICA} slave_read_only:0 min_slaves_good_slaves:0`, {}, null],
  ["cluster_state:fail cluster_slots_ok:16284", {}, /is down \(100 of 16,384/],
  [
    "cluster_state:fail cluster_shard_problem:Advice",
    {},
    /is down.* Advice\.$/,
  ],
  ["cluster_state:ok cluster_slots_ok:16284", {}, /^Some writes .* 100 of/],
  ["cluster_state:ok cluster_slots_ok:16284 cluster_slots_pfail:100", {}, null],
  ["paused_actions:write paused_reason:client_pause", {}, /^Writes are paused/],
  ["paused_actions:all paused_reason:failover_in_progress", {}, /failover/],
];

Deno.test("each state that refuses writes has a warning, and similar states have none", () => {
  for (const [info, options, expected] of CASES) {
    const text = lines(writeWarnings({
      info: fields(info),
      options: new Map(Object.entries(options)),
      hasRecentOom: false,
      isEvicting: false,
    }));
    assert.match(text, expected ?? /^$/, `${info}: ${text}`);
  }
});

/** A status whose INFO the test sets, and the commands that it has sent. */
function statusWith(reply = () => Promise.resolve(new Map())) {
  const source = { info: undefined, problem: "", waitingMs: 0 };
  const calls = [];
  const call = (name) => (calls.push(name), reply(name));
  const status = new ServerStatus({ call }, source);
  const observe = async (info, nowMs = 0) => {
    source.info = fields(info);
    await status.update(nowMs);
    return lines(status.warnings);
  };
  return { status, source, calls, observe };
}

Deno.test("new OOM errors are reported for a few seconds, old ones are not", async () => {
  const { observe, calls } = statusWith();
  assert.equal(await observe("errorstat_OOM:count=7", 0), "");
  assert.match(await observe("errorstat_OOM:count=8", 1000), /OOM/);
  assert.match(await observe("errorstat_OOM:count=8", 3000), /OOM/);
  assert.equal(await observe("errorstat_OOM:count=8", 9000), "");
  assert.deepEqual(calls, [], "a healthy standalone server is asked nothing");
});

Deno.test("a server that is evicting keys does not count as full", async () => {
  const { observe } = statusWith();
  const info = `${FULL} maxmemory_policy:allkeys-lru`;
  await observe("evicted_keys:0", 0);
  assert.equal(await observe(`${info} evicted_keys:5`, 1000), "");
  assert.match(await observe(`${info} evicted_keys:5`, 9000), /no key to/);
});

Deno.test("a silent or busy server is reported, and an outdated INFO is not", async () => {
  const { observe, source } = statusWith();
  source.waitingMs = 4000;
  assert.match(await observe("loading:1"), /^The server is not responding/);
  source.waitingMs = 0;
  source.problem = "BUSY Redis is busy running a script.";
  assert.match(await observe("loading:1"), /SCRIPT KILL/);
  source.problem = "The connection is closed.";
  assert.equal(await observe("loading:1"), "");
});

Deno.test("the status names the server, and does not repeat a denied command", async () => {
  const { observe, status, calls } = statusWith((name) =>
    name === "CLUSTER"
      ? Promise.resolve("0123456789abcdef")
      : Promise.reject(new ReplyError("NOPERM no"))
  );
  const page = { host: "[::1]:8379", hostname: "[::1]" };
  assert.equal(status.address(page), "[::1]:8379");
  await observe(`${NODE} tcp_port:7000`);
  await observe(`${NODE} tcp_port:7000`);
  assert.equal(status.address(page), "[::1]:7000");
  assert.equal(status.role, "cluster replica 01234567");
  assert.equal(status.keyScope, "unknown");
  assert.deepEqual(calls, ["CONFIG", "CLUSTER"]);
});

Deno.test("a cluster's advice is shown, and asked for every few seconds", async () => {
  let advice = ["40 scripts per second run across shards"];
  const { observe, calls } = statusWith((name) =>
    Promise.resolve(
      name === "CONFIG" ? new Map([["cluster-forward", "yes"]]) : advice,
    )
  );
  const info = "cluster_enabled:1 cluster_size:3";
  assert.match(await observe(info, 0), /^Scripts are slow: 40 .* shards\.$/);
  advice = [];
  calls.length = 0;
  assert.match(await observe(info, 1000), /^Scripts are slow/);
  assert.deepEqual(calls, ["CONFIG"]);
  assert.equal(await observe(info, 6000), "");
});

Deno.test("full memory is no warning with the LSM engine", () => {
  const info = "maxmemory:100 used_memory:95 maxmemory_policy:noeviction";
  assert.equal(warningsOf(fields(info)).length, 1);
  assert.deepEqual(warningsOf(fields(`${info} ${LSM}`)), []);
});
