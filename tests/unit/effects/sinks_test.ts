import { strict as assert } from "node:assert";
import { Core } from "../../../src/core/mod.ts";
import { Effects, type Sink } from "../../../src/effects/mod.ts";
import { coreBytes } from "../../_support/rdb_codec.ts";

/** A core that had no memory for an effect. */
function coreWithoutMemory(): Core {
  const x = {
    effectsRecord: () => {},
    effectsCount: () => 0,
    effectsFailed: () => 1,
    effectsLength: () => 0,
    effectsReset: () => {},
  };
  return { x } as unknown as Core;
}

Deno.test("a sink that starts anew when effects are lost is told once", () => {
  const effects = new Effects(coreWithoutMemory());
  let count = 0;
  const sink: Sink = {
    audience: "replicas",
    append: () => {},
    missed: () => {
      assert(++count < 10, "told again and again");
      effects.unsubscribe(sink);
      effects.subscribe(sink);
    },
  };
  effects.subscribe(sink);
  effects.close();
  assert.equal(count, 1);
});

Deno.test("an argument that cannot be copied into the core loses the batch", async () => {
  const module = await WebAssembly.compile(coreBytes());
  const core = await Core.start(module, 1, new Uint8Array(24));
  const effects = new Effects(core);
  const heard = [];
  effects.subscribe({
    audience: "replicas",
    append: () => {},
    missed: () => heard.push("missed"),
  });
  core.putBytes = () => 0;
  effects.emit(0, ["SET", "key", new Uint8Array(100)]);
  assert.equal(core.x.effectsCount(), 0);
  effects.close();
  assert.deepEqual(heard, ["missed"]);
});
