#!/usr/bin/env node
// Node.js keeps what it has compiled: the next start is faster.
require("node:module").enableCompileCache?.();
require("./server.cjs").run(process.argv.slice(2));
