/** The RDB reader of `aikv-follow`, on the core that checks its invariants. */

import { RdbCodec } from "../../src/tools/follow/cluster/snapshot/codec.ts";

/** The WASM module of that core. */
export function coreBytes(): Uint8Array<ArrayBuffer> {
  return Deno.readFileSync(
    new URL("../../wasm/aikv_invariants.wasm", import.meta.url),
  );
}

/** Starts a codec on that core. */
export function startCodec(): Promise<RdbCodec> {
  return RdbCodec.start(coreBytes());
}
