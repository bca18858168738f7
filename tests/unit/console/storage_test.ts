import { strict as assert } from "node:assert";
import { parseInfo } from "../../../console/overview/info.ts";
import type { Reply, Session } from "../../../console/session.ts";
import {
  activeSavePoints,
  levelsOf,
  parseSavePoints,
  readStorage,
  refusalOf,
  rewriteJob,
  snapshotAge,
  snapshotJob,
} from "../../../console/storage/storage.ts";

const fields = (...lines: string[]) => parseInfo(lines.join("\r\n"));

/** A session whose replies depend on the first word of the command. */
function sessionWith(
  replies: Record<string, Reply | Error>,
  isReadOnly = false,
): Session {
  return {
    user: "ada",
    isReadOnly,
    call: (name: string) =>
      replies[name] instanceof Error
        ? Promise.reject(replies[name])
        : Promise.resolve(replies[name]),
  } as unknown as Session;
}

Deno.test("a snapshot under way says how far it is, one that has ended how it went", () => {
  const running = snapshotJob(fields(
    ...["rdb_bgsave_in_progress:1", "rdb_current_bgsave_time_sec:7"],
    ...["current_save_keys_total:200", "current_save_keys_processed:50"],
    ...["rdb_last_bgsave_status:err", "rdb_last_bgsave_time_sec:3"],
  ));
  assert.equal(running.share, 0.25);
  assert.equal(running.runningSeconds, 7);
  assert.deepEqual(running.last, { isOk: false, seconds: 3 });
  const none = snapshotJob(fields(
    ...["rdb_bgsave_in_progress:0", "rdb_last_bgsave_status:ok"],
    "rdb_last_bgsave_time_sec:-1",
  ));
  assert.equal(none.isRunning, false);
  assert.equal(none.last, undefined, "nothing has ended yet");
});

Deno.test("a checkpoint does not show the progress of a snapshot beside it", () => {
  const lines = [
    ...["aof_rewrite_in_progress:1", "current_save_keys_total:200"],
    "current_save_keys_processed:50",
  ];
  assert.equal(rewriteJob(fields(...lines)).share, 0.25);
  const store = fields(...lines, "lsm_file_bytes:1");
  assert.equal(rewriteJob(store).share, undefined);
});

Deno.test("the age of a snapshot is that of the server's clock; a start is none", () => {
  const times = ["server_time_usec:1000000000", "rdb_last_save_time:940"];
  assert.equal(snapshotAge(fields(...times, "rdb_saves:1")), 60);
  assert.equal(snapshotAge(fields(...times, "rdb_saves:0")), undefined);
});

Deno.test("save points and levels are read as the server writes them", () => {
  assert.deepEqual(parseSavePoints(""), []);
  assert.deepEqual(parseSavePoints("3600 1 300 100"), [
    { seconds: 3600, changes: 1 },
    { seconds: 300, changes: 100 },
  ]);
  const levels = levelsOf(fields(
    ...["lsm_level0_tables:2", "lsm_level0_bytes:9", "lsm_level6_tables:1"],
    ...["lsm_level6_entries:5", "lsm_level6_tombstones:4"],
  ));
  assert.deepEqual(levels, [
    { number: 0, files: 2, bytes: 9, entries: 0, tombstones: 0 },
    { number: 6, files: 1, bytes: 0, entries: 5, tombstones: 4 },
  ]);
});

Deno.test("who may not read the configuration sees the rest", async () => {
  const state = await readStorage(
    sessionWith({ INFO: "aof_enabled:0", CONFIG: new Error("NOPERM") }),
  );
  assert.equal(state.options.size, 0);
  assert.equal(state.hasStore, false);
  assert.equal(state.info.get("aof_enabled"), "0");
});

Deno.test("a command that the user may not call is refused before he tries", async () => {
  const refusal = "User ada has no permissions to run the 'bgsave' command";
  const ask = (acl: Reply | Error, isReadOnly?: boolean) =>
    refusalOf(sessionWith({ ACL: acl }, isReadOnly), ["BGSAVE"]);
  assert.equal(await ask(refusal), refusal);
  assert.equal(await ask("OK"), undefined);
  assert.equal(await ask(new Error("NOPERM")), undefined, "nobody knows");
  assert.match(String(await ask("OK", true)), /read-only/);
});

Deno.test("save points are in effect only without the LSM engine", () => {
  const state = { options: new Map([["save", "300 100"]]), hasStore: false };
  assert.deepEqual(activeSavePoints(state), [{ seconds: 300, changes: 100 }]);
  assert.deepEqual(activeSavePoints({ ...state, hasStore: true }), []);
  assert.equal(activeSavePoints({ ...state, options: new Map() }), undefined);
});
