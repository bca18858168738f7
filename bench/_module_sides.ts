/** Rounds that compare a built-in type with a module of Redis. */

import { Redis } from "ioredis";
import { BenchServer } from "./_process.ts";
import { inTurn, Medians } from "./_rounds.ts";

/** A new server in one round. */
export interface Side {
  readonly label: string;
  readonly round: number;
  readonly server: BenchServer;
  readonly client: Redis;
}

export type Measure = (side: Side, medians: Medians) => Promise<void>;

/**
 * Measures AiKv, and Redis if it is given, in alternating rounds, and prints the medians.
 *
 * @param variable the environment variable that has the module's path
 */
export async function measureBesideModule(
  variable: string,
  values: { server: string; reference?: string; rounds: string },
  measure: Measure,
): Promise<void> {
  const modulePath = Deno.env.get(variable);
  const sides: [label: string, binary: string, options: string[]][] = [
    ["AiKv", values.server, []],
  ];
  if (values.reference !== undefined && modulePath !== undefined) {
    sides.push(["Redis", values.reference, ["--loadmodule", modulePath]]);
  }
  const medians = new Medians();
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const [label, binary, options] of inTurn(sides, round)) {
      await using server = await BenchServer.start(label, binary, options);
      const client = new Redis({ host: "127.0.0.1", port: server.port });
      try {
        await measure({ label, round, server, client }, medians);
      } finally {
        client.disconnect();
      }
    }
  }
  medians.print();
}
