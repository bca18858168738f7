/**
 * `deno task build`: compiles the WASM, and then the bundles, which need it. These are one
 * program because a task passes its arguments only to its last command.
 */

await import("../asm/build.ts");
await import("./build.ts");
await import("./build_tools.ts");
