/** The core, as far as copying a cluster needs it: it reads RDB and holds no keys. */

import { Core } from "../../../../core/mod.ts";
import type { TargetLimits } from "../../../common/cluster/target_limits.ts";
import { SnapshotReader } from "./snapshot_reader.ts";

/** No key is hashed, so the seed need not be random. */
const SEED = new Uint8Array(24);

/** Reads snapshots and converts payloads with instances of the core. */
export class RdbCodec {
  readonly #module: WebAssembly.Module;
  readonly #core: Core;

  private constructor(module: WebAssembly.Module, core: Core) {
    this.#module = module;
    this.#core = core;
  }

  /** @param wasm the contents of `wasm/aikv.wasm` */
  static async start(wasm: Uint8Array<ArrayBuffer>): Promise<RdbCodec> {
    const module = await WebAssembly.compile(wasm);
    return new RdbCodec(module, await Core.start(module, 1, SEED));
  }

  /**
   * A reader for one snapshot. It has a core of its own, so that several shards can be
   * read at once, and its memory is collected with it.
   */
  async openSnapshot(limits?: TargetLimits): Promise<SnapshotReader> {
    const core = await Core.start(this.#module, 1, SEED);
    return new SnapshotReader(core, limits);
  }

  /** The payload with a string in place of a JSON document, or as it is. */
  withoutDocument(payload: Uint8Array): Uint8Array {
    const core = this.#core;
    if (core.x.payloadIsDocument(payload[0]) === 0) return payload;
    const ptr = core.putBytes(payload);
    if (ptr === 0) throw new Error("out of memory converting a JSON document");
    core.x.payloadToString(ptr, payload.length);
    return core.bytes(ptr, payload.length);
  }
}
