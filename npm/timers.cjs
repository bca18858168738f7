// The runtime's timers, as they are when the package is imported. A test may replace the
// global ones by fakes afterwards, which an embedded server must not get.
const { performance } = require("node:perf_hooks");

module.exports = { ...require("node:timers"), queueMicrotask, performance };
