import { strict as assert } from "node:assert";
import {
  Progress,
  type SyncStatus,
} from "../../../../src/tools/follow/progress.ts";
import { Info } from "../../../../src/tools/common/server.ts";

const MEGABYTE = 2 ** 20;

function infoOf(fields: Readonly<Record<string, string | number>>): Info {
  const lines = Object.entries(fields).map(([name, value]) =>
    `${name}:${value}`
  );
  return new Info(lines.join("\r\n"));
}

const from = infoOf({ role: "master", master_repl_offset: 1000 });
const replica = { role: "slave", master_link_status: "down" };
const following = { role: "slave", master_link_status: "up" };

Deno.test("a snapshot on its way has a share, a rate and a time that is left", () => {
  const progress = new Progress();
  const at = (seconds: number, megabytes: number) =>
    progress.add(
      seconds * 1000,
      from,
      infoOf({
        ...replica,
        master_sync_in_progress: 1,
        master_sync_total_bytes: 100 * MEGABYTE,
        master_sync_read_bytes: megabytes * MEGABYTE,
      }),
    );
  at(0, 10);
  const { phase, text } = at(2, 30);
  assert.equal(phase, "receiving");
  assert.equal(
    text,
    "Snapshot: 30.0 MB of 100.0 MB (30%), 10.0 MB/s, 7 s left",
  );
});

Deno.test("a snapshot of unknown length has no share", () => {
  const { text } = new Progress().add(
    0,
    from,
    infoOf({
      ...replica,
      master_sync_in_progress: 1,
      master_sync_total_bytes: 0,
      master_sync_read_bytes: 3 * MEGABYTE,
    }),
  );
  assert.equal(text, "Snapshot: 3.0 MB");
});

Deno.test("a snapshot that is sent while it is made has the share of its keys", () => {
  const saving = infoOf({
    master_repl_offset: 1000,
    current_save_keys_processed: 250_000,
    current_save_keys_total: 1_000_000,
  });
  const progress = new Progress();
  const at = (seconds: number, megabytes: number) =>
    progress.add(
      seconds * 1000,
      saving,
      infoOf({
        ...replica,
        master_sync_in_progress: 1,
        master_sync_read_bytes: megabytes * MEGABYTE,
      }),
    );
  at(0, 10);
  assert.equal(
    at(2, 30).text,
    "Snapshot: 30.0 MB, 250,000 of 1,000,000 keys (25%), 10.0 MB/s, 9 s left",
  );
});

Deno.test("the phases before the data are told apart", () => {
  const phaseOf = (fields: Record<string, string | number>, old = from) =>
    new Progress().add(0, old, infoOf(fields)).phase;
  const preparing = infoOf({
    slave0: "ip=127.0.0.1,port=2,state=wait_bgsave,offset=0,lag=0",
  });
  assert.equal(phaseOf({ role: "master" }), "independent");
  assert.equal(phaseOf(replica), "connecting");
  assert.equal(phaseOf(replica, preparing), "waiting");
  assert.equal(phaseOf({ ...replica, loading: 1 }), "loading");
});

Deno.test("the lag in seconds is the age of what the new server has", () => {
  const progress = new Progress();
  let status: SyncStatus | undefined = undefined;
  for (let second = 0; second <= 10; second++) {
    status = progress.add(
      second * 1000,
      infoOf({ master_repl_offset: second * 100 }),
      infoOf({ ...following, slave_repl_offset: Math.min(second, 4) * 100 }),
    );
  }
  assert.equal(status!.lagBytes, 600);
  assert.match(status!.text, /600 bytes \(6\.0 s\) behind/);
  assert.equal(status!.isInSync, false);
});

Deno.test("in sync is only what has been close for a while", () => {
  const progress = new Progress();
  const states = [0, 500, 1000, 1500].map((ms) =>
    progress.add(ms, from, infoOf({ ...following, slave_repl_offset: 1000 }))
      .isInSync
  );
  assert.deepEqual(states, [false, false, true, true]);
});

Deno.test("a link that does not come about is explained once", () => {
  const progress = new Progress();
  const advice = [0, 5, 11, 12].map((second) =>
    progress.add(second * 1000, from, infoOf(replica)).advice
  );
  assert.deepEqual(advice.map((text) => text !== undefined), [
    false,
    false,
    true,
    false,
  ]);
  assert.match(advice[2]!, /see its log for the reason/);
});

Deno.test("snapshots that come to nothing lead to advice, and to an end", () => {
  const progress = new Progress();
  const standings = [10, 11, 12, 13, 14, 15, 16].map((sync_full, index) =>
    progress.add(index * 1000, infoOf({ sync_full }), infoOf(replica))
  );
  const advised = standings.filter(({ advice }) => advice !== undefined);
  assert.equal(advised.length, 1);
  assert.match(advised[0].advice!, /client-output-buffer-limit/);
  assert.deepEqual(
    standings.map(({ isHopeless }) => isHopeless),
    [false, false, false, false, false, false, true],
  );
});
