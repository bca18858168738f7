import bytes from "../../wasm/aikv.wasm" with { type: "bytes" };

/** The core. It is imported rather than read, so that `deno bench` needs no permission. */
export const wasm: WebAssembly.Module = new WebAssembly.Module(bytes);
