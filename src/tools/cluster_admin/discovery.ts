/** Finds and asks all nodes of a cluster, starting from the ones that the user has named. */

import { BUS_PORT_DISTANCE } from "../../base/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { anchorOf } from "./layout.ts";
import { addressOf, AdminError, type AdminParts } from "./parts.ts";
import {
  ask,
  isReport,
  nameOf,
  type ProbeFailure,
  type Report,
  type Shard,
  shardsOf,
} from "./survey.ts";

const POLL_MS = 500;

function displacedText({ id }: NodeLine): string {
  return `node ${id} is no longer at its address`;
}

/** The nodes of a cluster, and what each has answered. */
export class ClusterView {
  readonly lines: readonly NodeLine[];
  readonly shards: readonly Shard[];
  /** Of all nodes that have answered. */
  readonly reports: readonly Report[];
  readonly #answers: ReadonlyMap<string, Report | ProbeFailure>;

  constructor(
    lines: readonly NodeLine[],
    answers: ReadonlyMap<string, Report | ProbeFailure>,
  ) {
    this.lines = lines;
    this.shards = shardsOf(lines);
    this.#answers = answers;
    this.reports = this.reportsOf(lines);
  }

  /** The shards that own slots, or are importing their first ones. */
  get servingShards(): Shard[] {
    return this.shards.filter(({ master, slotCount }) =>
      slotCount > 0 || this.reportOf(master)?.migrations.length
    );
  }

  /** The reports of those of the nodes that have answered. */
  reportsOf(lines: readonly NodeLine[]): Report[] {
    return lines.flatMap((line) => this.reportOf(line) ?? []);
  }

  reportOf({ id }: NodeLine): Report | undefined {
    const answer = this.#answers.get(id)!;
    return isReport(answer) ? answer : undefined;
  }

  failureOf({ id }: NodeLine): ProbeFailure | undefined {
    const answer = this.#answers.get(id)!;
    return isReport(answer) ? undefined : answer;
  }

  /** Whether another node has answered at its address. */
  isDisplaced(line: NodeLine): boolean {
    return this.failureOf(line)?.problem === displacedText(line);
  }

  nameOf(line: NodeLine): string {
    return this.#answers.get(line.id)!.address.name ??
      nameOf(line, this.reports);
  }

  /** The node that is recorded as a shard's preferred master; of several, one that runs. */
  preferredOf({ nodes }: Shard): NodeLine | undefined {
    const [first] = this.reports;
    const preferred = nodes.filter((line) =>
      (this.reportOf(line) ?? first)?.preferences.get(line.id)
    );
    return preferred.find((line) => this.reportOf(line)) ?? preferred.at(0);
  }
}

/** Asks every node once. Rejects with {@linkcode AdminError} if no seed answers. */
export async function discoverCluster(parts: AdminParts): Promise<ClusterView> {
  const { connections, seeds } = parts;
  const ofSeeds = await Promise.all(seeds.map((one) => ask(connections, one)));
  const reports = ofSeeds.filter(isReport);
  if (reports.length === 0) {
    throw new AdminError(`${(ofSeeds[0] as ProbeFailure).problem}.`);
  }
  const { lines } = anchorOf(reports);
  // Two nodes may claim one address, and a connection takes one call at a time.
  const asked = new Map<string, Promise<Report | ProbeFailure>>();
  const answerOf = async (line: NodeLine): Promise<Report | ProbeFailure> => {
    const known = reports.find(({ self }) => self.id === line.id);
    if (known !== undefined) return known;
    const address = addressOf(parts, line);
    const problem = displacedText(line);
    const { host, port } = address;
    const gone = { address: { host, port }, problem, isTemporary: true };
    if (host === "") return gone;
    const key = `${host} ${port}`;
    if (!asked.has(key)) asked.set(key, ask(connections, address));
    const answer = await asked.get(key)!;
    return isReport(answer) && answer.self.id !== line.id ? gone : answer;
  };
  const answers = await Promise.all(lines.map(answerOf));
  return new ClusterView(
    lines,
    new Map(lines.map(({ id }, index) => [id, answers[index]])),
  );
}

/**
 * A view in which every node has either answered or is considered failed by the
 * cluster. Rejects with {@linkcode AdminError}.
 */
export async function settledView(parts: AdminParts): Promise<ClusterView> {
  const { clock, screen, sleep, waitMs } = parts;
  const deadlineMs = clock.monotonicMs() + waitMs;
  for (;; await sleep(POLL_MS)) {
    const view = await discoverCluster(parts);
    const [failure] = view.lines.filter(({ isFailed }) => !isFailed)
      .flatMap((line) => view.failureOf(line) ?? []);
    if (failure === undefined) return view;
    if (!failure.isTemporary) throw new AdminError(`${failure.problem}.`);
    const text =
      `${failure.problem}, but the cluster does not consider it failed`;
    if (clock.monotonicMs() > deadlineMs) throw new AdminError(`${text}.`);
    screen.status("waiting", `Waiting: ${text}.`);
  }
}

/** Whether a node is the one that the user means by an ID, a name, `HOST:PORT` or `HOST`. */
export function isMeant(
  view: ClusterView,
  line: NodeLine,
  text: string,
): boolean {
  const report = view.reportOf(line);
  const address = (report ?? view.failureOf(line)!).address;
  const hosts = [line.ip, `[${line.ip}]`, line.hostname, address.host];
  // The advertised port may be the direct one, which users do not think of.
  const ports = [
    line.port,
    address.port,
    report?.info.number("tcp_port") ?? line.busPort - BUS_PORT_DISTANCE,
  ];
  return [line.id, address.name, ...hosts].includes(text) ||
    hosts.some((host) => ports.some((port) => `${host}:${port}` === text));
}
