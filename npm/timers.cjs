// The runtime's timers, as they are when the package is imported. A test may replace the
// global ones by fakes afterwards, which an embedded server must not get. Jest's jsdom
// lacks the text coders. A bundle in ESM could not `require` these modules.
// deno-lint-ignore-file no-process-global
const { performance } = process.getBuiltinModule("node:perf_hooks");
const { TextDecoder, TextEncoder } = "TextEncoder" in globalThis
  ? globalThis
  : process.getBuiltinModule("node:util");

module.exports = {
  ...process.getBuiltinModule("node:timers"),
  queueMicrotask,
  performance,
  TextDecoder,
  TextEncoder,
};
