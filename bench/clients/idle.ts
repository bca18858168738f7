/** Holds connections that have sent one `PING`. Each server needs its own limit of open files. */

import { Generator } from "../load/generator.ts";
import { answerRunner, SERVER } from "./_protocol.ts";

const generator = new Generator();
for (let count = Number(Deno.args[0]); count > 0; count--) {
  generator.connect(SERVER.port, { onReply(): void {} });
}
await answerRunner();
