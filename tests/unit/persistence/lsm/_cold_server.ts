/** A server whose files are out of the page cache. */

import { strict as assert } from "node:assert";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { openEngine } from "../../commands/lsm_harness.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

export const KEYS = 20;
/** Each value fills a block of its own. */
export const VALUE = "v".repeat(5000);
export const BULK = `$5000\r\n${VALUE}\r\n`;

/** A server whose keys `key:N` are on disk only, and whose background reads wait. */
export class ColdServer {
  /** Reads that were not answered from the page cache. */
  reads = 0;
  readonly #gate = Promise.withResolvers<void>();

  private constructor(readonly test: TestServer, readonly files: MemoryFiles) {}

  static async start(
    settings: Record<string, string> = {},
    isSupported = true,
    command = "PING",
  ): Promise<ColdServer> {
    const files = new MemoryFiles();
    files.isCached = () => isSupported;
    const test = await TestServer.start(
      { "storage-engine": "lsm", maxmemory: "1gb", save: "", ...settings },
      files,
    );
    const engine = await openEngine(test, files);
    assert.ok(await test.server.get(Storage).appendOnly.loadAtStart());
    test.stopRecording();
    const client = test.connect();
    for (let i = 0; i < KEYS; i++) await client.send(`SET key:${i} ${VALUE}`);
    assert.match(await client.send(command), /^[+:]/);
    await client.send("LSM CHECKPOINT");
    for (let i = 0; engine.evictAll() === 0; i++) {
      assert.ok(i < 1000, "the checkpoint does not end");
      await test.elapse(1);
    }
    assert.equal(await client.send("GET key:0"), BULK);
    await client.send("CONFIG RESETSTAT");
    const cold = new ColdServer(test, files);
    files.isCached = () => false;
    files.backgroundReads = 0;
    files.readGate = cold.#gate.promise;
    files.hook = (operation) => {
      if (operation === "read") cold.reads++;
    };
    return cold;
  }

  /** Sends commands that must wait for the disk while another client is served. */
  async expectToWait(commands: string[], replies: string): Promise<void> {
    const client = this.test.connect();
    let received = await client.send(...commands);
    assert.notEqual(received, replies);
    assert.equal(await this.test.connect().send("STRLEN key:0"), ":5000\r\n");
    assert.equal(this.blockingReads, 0);
    this.#gate.resolve();
    for (let i = 0; received.length < replies.length; i++) {
      assert.ok(i < 1000, "no reply");
      received += await client.receive();
    }
    assert.equal(received, replies);
  }

  /** Sends commands without holding their reads back, and returns the replies once they are so long. */
  async send(commands, length = 1) {
    this.#gate.resolve();
    const client = this.test.connect();
    let received = await client.send(...commands);
    for (let i = 0; received.length < length; i++) {
      assert.ok(i < 10_000, "no reply");
      received += await client.receive();
    }
    return received;
  }

  get engine() {
    return this.test.server.get(Storage).engine!;
  }

  /** Takes a checkpoint, and then all data out of memory. */
  async evict() {
    const { batches } = this.engine.keys.store.statistics;
    await this.send(["LSM CHECKPOINT"]);
    for (
      let i = 0;
      i < 20 || this.engine.keys.store.statistics.batches === batches;
      i++
    ) {
      assert.ok(i < 1000, "the checkpoint does not end");
      await this.test.elapse(1);
    }
    this.engine.evictAll();
  }

  /** Reads on the executing thread. */
  get blockingReads(): number {
    return this.reads - this.files.backgroundReads;
  }

  get waits(): number {
    return this.test.server.get(Storage).engine!.prefetch.waits;
  }
}
