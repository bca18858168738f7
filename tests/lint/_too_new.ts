/** Makes oldest_node.ts fail if a setting or a dependency lets newer JavaScript in. It is never run. */

import "./_node_20.d.ts";

// @ts-expect-error: Node.js 21.
Object.groupBy([], String);
// @ts-expect-error: Node.js 21.
new ArrayBuffer(0).transferToFixedLength();
// @ts-expect-error: Node.js 22.
new Set().union(new Set());
// @ts-expect-error: Node.js 22.
[].values().toArray();
// @ts-expect-error: Node.js 22.
Array.fromAsync([]);
// @ts-expect-error: Node.js 23.
Promise.try(String);
// @ts-expect-error: Node.js 25.
Uint8Array.fromHex("");
// @ts-expect-error: Deno only.
Deno.cwd();
