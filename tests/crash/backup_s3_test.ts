/**
 * Point-in-time restore through S3-compatible storage that fails for a while.
 * `AIKV_BACKUP_OUTAGE_SECONDS=60` makes that a minute.
 */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { scaledUp, sleep } from "../_support/mod.ts";
import { BUCKET, seaweedTest, TestS3 } from "../_support/seaweedfs.ts";
import {
  Ledger,
  makeMistake,
  TestArchive,
  untilArchived,
  urlOf,
} from "../e2e/_backup.ts";

const OUTAGE_MS = scaledUp(4, "AIKV_BACKUP_OUTAGE_SECONDS") * 1000;
const PLACE = `s3://${BUCKET}/some prefix`;

seaweedTest(
  "a cluster is restored from S3 after an outage of the storage and a kill during it",
  async () => {
    await using s3 = await TestS3.start();
    await using cluster = await TestCluster.create(2, {
      options: ["--repl-backlog-size", "16384", "--storage-engine", "lsm"],
    });
    const [node] = cluster.nodes;
    const archive = new TestArchive(PLACE, s3.environment);
    await using ledger = new Ledger(cluster.nodes);
    await using doomed = archive.follow(node);
    await untilArchived(node, doomed);
    assert.match(
      await archive.expect(3, "snapshot", "--from", urlOf(node)),
      /Another aikv-backup is writing/,
    );
    s3.isFailing = true;
    await doomed.untilPrinted(/Storing the log of shard \w+ failed/);
    await ledger.advance();
    const spooledMs = Date.now();
    await ledger.advance();
    await doomed.end("SIGKILL");
    assert.match(await archive.expect(1, "list"), /Cannot use s3:/);
    s3.isFailing = false;
    await using backup = archive.follow(node);
    await untilArchived(node, backup);
    s3.isFailing = true;
    await sleep(OUTAGE_MS);
    const mistakeMs = await makeMistake(ledger, cluster.nodes);
    s3.isFailing = false;
    await untilArchived(node, backup);
    assert.equal(await backup.end("SIGTERM"), 0, backup.text);
    for (const timeMs of [mistakeMs, spooledMs]) {
      await archive.restore(node, timeMs);
      await ledger.assertRestored(cluster.nodes, timeMs);
    }
    await archive.expect(0, "prune", "--keep", "1s");
    assert.doesNotMatch(await archive.expect(0, "verify"), /Gap/);
    const stranger = { ...s3.environment, AWS_SECRET_ACCESS_KEY: "wrong" };
    assert.match(
      await new TestArchive(PLACE, stranger).expect(1, "list"),
      /SignatureDoesNotMatch/,
    );
  },
);
