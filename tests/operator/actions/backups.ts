/** Backups, retention and restores with `aikv-backup`, under clocks that can be wrong. */

import assert from "node:assert/strict";
import type { ToolRun } from "../../_support/simulation/backup_tool.ts";
import type { Load } from "../load.ts";
import type { Period, Value } from "../model/register.ts";
import type { Site } from "../site.ts";
import type { Subject } from "./action.ts";

const HOUR_MS = 3_600_000;
const CLOCK_ERRORS_MS = [1, -1, 720, -720].map((hours) => hours * HOUR_MS);
const ARCHIVE = ["--archive", "/archive"];
const REFUSED = 3;

/** The archive must be able to restore the state of some moment of this period. */
interface Point extends Period {
  /** Its `--time`. There is none once retention may have deleted it. */
  readonly time?: string;
  /** The possible values of each user, if they are known. */
  readonly users?: Value[][];
}

class Backups {
  readonly #site: Site;
  readonly #load: Load;
  #points: Point[] = [];
  /** The last moment at which anything may have been archived. */
  #archivedMs = 0;
  /** The process of `aikv-backup run`. */
  #archiver: ToolRun | undefined = undefined;

  constructor(site: Site, load: Load) {
    this.#site = site;
    this.#load = load;
  }

  #start(command: string, ...args: string[]): ToolRun {
    this.#site.note(`aikv-backup ${command} ${args.join(" ")}`);
    return this.#site.tools.start(command, ...ARCHIVE, ...args);
  }

  async #run(command: string, ...args: string[]): Promise<ToolRun> {
    const run = await this.#site.finish(this.#start(command, ...args));
    if (run.exitCode !== 0) {
      this.#site.note(`  ${run.output.trim().split("\n").at(-1)}`);
    }
    return run;
  }

  #url(): string {
    return `redis://${this.#site.anyNode().address}`;
  }

  /** No run lasts for a week, so that period keeps everything. */
  #keep(): string[] {
    if (this.#site.random.chance(0.7)) return ["--keep", "7d"];
    this.#points = this.#points.map((one) => ({ ...one, time: undefined }));
    return ["--keep", "1s"];
  }

  #source(): string[] {
    const keep = this.#site.random.chance(0.6) ? this.#keep() : [];
    return ["--from", this.#url(), ...keep];
  }

  async #lastWindow(): Promise<{ from: string; to: string } | undefined> {
    const run = this.#site.tools.start("list", ...ARCHIVE, "--json");
    const { exitCode, output } = await this.#site.finish(run);
    return exitCode === 0 ? JSON.parse(output).windows.at(-1) : undefined;
  }

  async backUp(): Promise<void> {
    if (this.#archiver !== undefined) return await this.#awaitArchiver();
    const site = this.#site;
    const fromMs = site.nowMs;
    const run = await this.#run("snapshot", ...this.#source());
    const toMs = this.#archivedMs = site.nowMs;
    if (run.exitCode !== 0) return assert(site.isDisturbed, run.output);
    const window = await this.#lastWindow();
    assert(window, `a backup has left nothing to restore\n${run.output}`);
    const users = site.isDisturbed
      ? undefined
      : site.model.users.map((user) =>
        site.nodes.flatMap(({ name }) => user.running(name))
      );
    this.#points.push({ fromMs, toMs, time: window.to, users });
  }

  /** Waits until `list` says that `run` has archived the present moment. */
  async #awaitArchiver(): Promise<void> {
    const site = this.#site;
    const fromMs = site.nowMs;
    const clocksMs = site.nodes.map(({ server }) => server.nowMs());
    for (;;) {
      await site.startNodes();
      await this.#load.write();
      await site.world.run(1_000);
      const { exitCode, output } = this.#archiver!;
      if (exitCode !== undefined && site.isDisturbed) {
        return await this.#stopArchiver();
      }
      const waitedMs = site.nowMs - fromMs;
      assert(
        exitCode === undefined && waitedMs < 60_000,
        `the archive stands still\n${output}`,
      );
      const time = (await this.#lastWindow())?.to;
      const isCovered = clocksMs.map((one) => Date.parse(time) - one)
        .some((sinceMs) => sinceMs > 0 && sinceMs < waitedMs + 1_000);
      if (isCovered) {
        return void this.#points.push({ fromMs, toMs: site.nowMs, time });
      }
    }
  }

  async toggleArchiver(): Promise<void> {
    if (this.#archiver !== undefined) return await this.#stopArchiver();
    const every = this.#site.random.pick([[], ["--snapshot-every", "10s"]]);
    this.#archiver = this.#start(
      ...["run", "--from", this.#url(), "--interval", "1s", "--keep", "7d"],
      ...every,
    );
    await this.#awaitArchiver();
  }

  async #stopArchiver(): Promise<void> {
    if (this.#archiver === undefined) return;
    const how = this.#site.random.pick(["interrupt", "kill"] as const);
    this.#site.note(`aikv-backup run ends: ${how}`);
    this.#archiver[how]();
    await this.#site.finish(this.#archiver);
    this.#site.tools.files.killProcesses();
    this.#archiver = undefined;
    this.#archivedMs = this.#site.nowMs;
  }

  async prune(): Promise<void> {
    if (this.#points.length === 0) return await this.backUp();
    await this.#stopArchiver();
    for (const args of [["prune", ...this.#keep()], ["verify"]]) {
      const { exitCode, output } = await this.#run(...args);
      assert.equal(exitCode, 0, output);
    }
  }

  /** Returns an earlier point with its time, or the latest one without. */
  #drawPoint(): Point {
    const point = this.#site.random.pick(this.#points);
    if (point.time && this.#site.random.chance(0.5)) return point;
    const { fromMs, toMs, users } = this.#points.at(-1)!;
    const isLast = toMs === this.#archivedMs;
    return {
      fromMs,
      toMs: this.#archivedMs,
      users: isLast ? users : undefined,
    };
  }

  async restore(): Promise<void> {
    if (this.#points.length === 0) return await this.backUp();
    const site = this.#site;
    await this.#load.stop();
    await this.#stopArchiver();
    const point = this.#drawPoint();
    const users = site.random.chance(0.5) ? point.users : undefined;
    const args = [
      "--replace",
      ...point.time ? ["--time", point.time] : [],
      ...users ? ["--users"] : [],
      ...site.random.pick([[], [], ["--low-memory"]]),
    ];
    for (let attempt = 1;; attempt++) {
      const begun = [site.model.restore(point), ...this.#restoreUsers(users)];
      const { exitCode, output } = await this.#run(
        "restore",
        "--to",
        this.#url(),
        ...args,
      );
      if (exitCode === 0) return begun.forEach((acknowledge) => acknowledge());
      const mayBeAmbiguous = point.time && site.hasHadWrongClock;
      if (mayBeAmbiguous && exitCode === REFUSED && /--epoch/.test(output)) {
        return;
      }
      assert(site.isDisturbed && attempt < 4, `the restore fails\n${output}`);
      await site.recover();
    }
  }

  /** A user that the backup lacks stays as it is. Each node then saves its ACL file. */
  #restoreUsers(archived: Point["users"]): (() => void)[] {
    const { model, nodes, swarm } = this.#site;
    return (archived ?? []).flatMap((values, at) => {
      const user = model.users[at];
      const existing = values.filter((value) => value !== null);
      const acknowledge = model.isCluster
        ? user.changeAll(...existing)
        : user.change(nodes[0].name, ...existing);
      const saves = swarm.hasAclFile
        ? nodes.map(({ name }) => user.save(name))
        : [];
      return values.includes(null) ? saves : [acknowledge, ...saves];
    });
  }
}

export const backups: Subject = (site, load) => {
  const archive = new Backups(site, load);
  return {
    "take a backup": () => archive.backUp(),
    "start or stop archiving": () => archive.toggleArchiver(),
    "prune the archive": () => archive.prune(),
    "restore a backup": () => archive.restore(),
  };
};

export const clocks: Subject = (site) => ({
  "step the clocks"() {
    const { random, nodes } = site;
    site.hasHadWrongClock = true;
    const wrong = nodes.filter(({ server }) => server.aheadMs !== 0);
    const aheadMs = wrong.length > 0 ? 0 : random.pick(CLOCK_ERRORS_MS);
    const chosen = aheadMs === 0
      ? wrong
      : random.pick([nodes, [site.anyNode()]]);
    for (const { name, server } of chosen) {
      site.note(`${name}'s clock is ${aheadMs / HOUR_MS} hours ahead`);
      server.aheadMs = aheadMs;
    }
  },
});
