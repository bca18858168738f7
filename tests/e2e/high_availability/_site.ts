/** Machines in network namespaces that run the commands of docs/operating/high-availability.md. */

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { until } from "../../_support/contents.ts";
import { repositoryRoot, wholeNumberIn } from "../../_support/mod.ts";
import { Namespaces } from "../../_support/namespaces.ts";
import { programTest } from "../../unit/deploy/_programs.ts";
import { blocksOf } from "../../unit/docs/_manual.ts";

export const PASSWORD = "app-password";
export const CLI = `REDISCLI_AUTH=${PASSWORD} redis-cli`;
export const WAIT_MS = 120_000;
export const DENO =
  `${Deno.execPath()} run -A --no-check --config ${repositoryRoot}deno.json`;

const LOG_CHARACTERS = wholeNumberIn("AIKV_MACHINES_LOG_CHARACTERS", 1) ?? 3000;

/** The manual's first code block that has some words, for the namespaces' network. */
export function manual(words) {
  return blocksOf("docs/operating/high-availability.md")
    .find(({ text }) => text.includes(words)).text.trim()
    .replaceAll("10.0.0.", "10.177.0.");
}

/** Empty if the file, or the process that it describes, is gone. */
function textOf(path) {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if (error.code === "ENOENT" || error.code === "ESRCH") return "";
    throw error;
  }
}

/** A shell script, run after some words that choose its namespace. */
export class Program {
  text = "";
  code: number | undefined = undefined;

  constructor([program, ...args], cwd, script) {
    const child = new Deno.Command(program, {
      args: [...args, "bash", "-c", `exec 2>&1; ${script}`],
      cwd,
      stdin: "null",
      stdout: "piped",
    }).spawn();
    this.pid = child.pid;
    const read = async () => {
      const output = child.stdout.pipeThrough(new TextDecoderStream());
      for await (const text of output) this.text += text;
    };
    this.read = read();
    this.ended = child.status.then(({ code }) => this.code = code);
  }

  /** Waits until it has printed something, counted from an offset. */
  says(pattern, from = 0) {
    return until(`it says ${pattern}`, () => {
      const isSaid = pattern.test(this.text.slice(from));
      assert(isSaid || this.code === undefined, `it has ended:\n${this.text}`);
      return isSaid;
    }, WAIT_MS);
  }

  /** Waits for its exit code and all of its output. */
  async exit() {
    await until("it exits", () => this.code !== undefined, WAIT_MS)
      .catch((error) => assert.fail(`${error.message}:\n${this.text}`));
    await this.read;
    return this.code;
  }
}

class Machine {
  programs = [];
  isLost = false;

  constructor(site, { index, address, command }) {
    Object.assign(this, { site, index, address, command });
    this.directory = `${site.directory}/${address}`;
    Deno.mkdirSync(this.directory);
    Deno.symlinkSync(`${repositoryRoot}bin`, `${this.directory}/bin`);
  }

  start(script) {
    const started = new Program(this.command, this.directory, script);
    this.programs.push(started);
    return started;
  }

  async run(script) {
    const program = this.start(script);
    await Promise.all([program.ended, program.read]);
    this.programs.splice(this.programs.indexOf(program), 1);
    return { code: program.code, text: program.text.trim() };
  }

  async until(script, pattern) {
    let text;
    await until(script, async () => {
      ({ text } = await this.run(script));
      return pattern.test(text);
    }, WAIT_MS).catch((error) => assert.fail(`${error.message}\n${text}`));
  }

  /** Starts `aikv-cluster serve`, by default as it did last. */
  serve(command = this.served ?? manual("serve --machines")) {
    this.served = command;
    return this.supervisor = this.start(`exec ${command}`);
  }

  async stop() {
    Deno.kill(this.supervisor.pid, "SIGTERM");
    assert.equal(await this.supervisor.ended, 0, this.supervisor.text);
  }

  get processes() {
    return this.site.network.processesOf(this.index);
  }

  /** The processes whose command line matches. */
  processesLike(pattern) {
    return this.processes.filter((id) =>
      pattern.test(textOf(`/proc/${id}/cmdline`))
    );
  }

  /** The logs of its programs and nodes, by name. */
  get logs() {
    const folder = `${this.directory}/aikv-cluster`;
    const nodes = existsSync(folder) ? readdirSync(folder).sort() : [];
    return [
      ...this.programs.map(({ pid, text }) => [
        `process ${pid}`,
        text.replace(/^\S+ \d+\n/gm, ""),
      ]),
      ...nodes.filter((name) => /^node\d+$/.test(name))
        .map((name) => [name, textOf(`${folder}/${name}/server.log`)]),
    ];
  }

  /** As a loss of power: nobody is told. */
  async lose() {
    this.isLost = true;
    this.site.network.cut(this.index);
    await until("its processes have ended", () => {
      this.site.network.killProcesses(this.index);
      return this.processes.length === 0;
    });
  }

  reconnect() {
    this.isLost = false;
    this.site.network.heal(this.index);
  }

  wipe() {
    rmSync(`${this.directory}/aikv-cluster`, { recursive: true, force: true });
  }
}

class Site {
  directory = Deno.makeTempDirSync({ prefix: "aikv-machines-é-" });

  /** Has three first machines, some spare ones, and that of the applications. */
  constructor(spareCount) {
    this.network = new Namespaces(4 + spareCount);
    this.machines = this.network.machines.map((one) => new Machine(this, one));
    this.first = this.machines.slice(0, 3);
    this.spares = this.machines.slice(3, -1);
    [this.spare] = this.spares;
    this.applications = this.machines.at(-1);
  }

  async shareSecret() {
    const [{ directory }, ...others] = this.machines;
    await this.machines[0].run(manual("openssl rand"));
    for (const other of others) {
      await Deno.copyFile(`${directory}/secret`, `${other.directory}/secret`);
    }
  }

  /** Waits until these are all of the cluster's nodes and in sync, and returns the master. */
  async settled(machines, port = 6379) {
    const { length } = machines;
    const shape = new RegExp(`_nodes:${length}\\s+\\w+in_sync:${length}\\s`);
    let master;
    for (const machine of machines) {
      await machine.supervisor.says(/^Ready/m);
      await machine.until(`${CLI} -p ${port} INFO cluster`, shape);
      const { text } = await machine.run(`${CLI} -p ${port} ROLE`);
      if (text.startsWith("master")) master = machine;
    }
    return master;
  }

  get logs() {
    return this.machines.flatMap(({ address, logs }) =>
      logs.map(([name, text]) =>
        `--- ${address}, ${name}\n${text.slice(-LOG_CHARACTERS)}`
      )
    ).join("\n");
  }

  async [Symbol.asyncDispose]() {
    for (const machine of this.machines) {
      await machine.lose();
      for (const { ended, read } of machine.programs) {
        await Promise.all([ended, read]);
      }
    }
    this.network[Symbol.dispose]();
    await Deno.remove(this.directory, { recursive: true });
  }
}

/** Declares a test with machines that have the secret; it prints their logs if it fails. */
export function siteTest(programs, name, scenario, spareCount = 1) {
  const problem = Namespaces.problem();
  if (problem !== undefined) {
    return Deno.test.ignore(`${name} (ignored: ${problem})`, () => {});
  }
  programTest(["etcd", "redis-cli", "openssl", ...programs], name, async () => {
    await using site = new Site(spareCount);
    try {
      await site.shareSecret();
      await scenario(site);
    } catch (error) {
      console.log(site.logs);
      throw error;
    }
  });
}
