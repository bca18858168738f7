/** YCSB's load and its workloads, one after the other, on servers that run already. */

import type { Deployment } from "../runner/lineup.ts";
import type { Measured } from "../runner/results.ts";
import { alternate } from "../runner/rounds.ts";
import type { Run } from "../runner/suite.ts";
import { Trial } from "../runner/trial.ts";
import {
  inOneGo,
  measureRow,
  TURN_SECONDS,
  type Workload,
} from "../runner/workload.ts";
import type { Table } from "./binding.ts";
import {
  LOADING,
  type Workload as CoreWorkload,
  WORKLOADS,
} from "./workloads.ts";

const PIPELINE = 16;

/** The workloads that insert come last, in the order that YCSB recommends. */
const SEQUENCE: readonly (readonly [string, CoreWorkload, pipeline: number])[] =
  [
    ["A", WORKLOADS.A, 1],
    ["A, pipelined", WORKLOADS.A, PIPELINE],
    ["B", WORKLOADS.B, 1],
    ["C", WORKLOADS.C, 1],
    ["F", WORKLOADS.F, 1],
    ["D", WORKLOADS.D, 1],
    ["E", WORKLOADS.E, 1],
  ];

/** A side, with the records that it is loaded with. */
export interface Tested {
  readonly side: Deployment;
  readonly table: Table;
  readonly records: number;
}

function running(all: readonly Tested[], mix: CoreWorkload): Deployment[] {
  return all.map(({ side, table }) => ({
    ...side,
    adapt: () => table.trafficOf(mix),
  }));
}

function named(label: string, turnSeconds?: number): Workload {
  return {
    name: label,
    label,
    pipelines: [],
    data: [],
    operations: [],
    turnSeconds,
  };
}

/** Loads empty servers. */
export function measureLoad(
  all: readonly Tested[],
  connections: number,
): Promise<Measured[]> {
  const sides = running(all, LOADING);
  const loader = (side: Deployment): Trial =>
    new Trial(side, named("Load"), { connections, pipeline: PIPELINE }, false);
  return alternate(sides, 1, async (side) => {
    const operations = all[sides.indexOf(side)].records;
    return { Load: await inOneGo(side, loader, { operations }) };
  });
}

export async function* measureWorkloads(
  run: Run,
  all: readonly Tested[],
  connections: number,
  takesTurns: boolean,
): AsyncIterable<Measured> {
  for (const [label, mix, pipeline] of SEQUENCE) {
    const workload = named(label, takesTurns ? TURN_SECONDS : undefined);
    const clients = { connections, pipeline };
    yield await measureRow(run, running(all, mix), workload, () => clients);
  }
}
