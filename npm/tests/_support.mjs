// What the tests of open() share. They run on Node.js, Deno and Bun.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";

export const IS_WINDOWS = process.platform === "win32";

/** The options of each storage engine, or only of the LSM engine if AIKV_TEST_ENGINES names it. */
export const ENGINES = {
  ...process.env.AIKV_TEST_ENGINES === "lsm" ? {} : { memory: {} },
  lsm: { "storage-engine": "lsm", maxmemory: "32mb" },
};

const root = mkdtempSync(join(tmpdir(), "aikv-test-"));
process.on("exit", () => rmSync(root, { recursive: true, force: true }));

export function temporary() {
  return mkdtempSync(join(root, "t"));
}

/** Runs a file on this runtime. `ended` has all that it printed, and its exit code. */
export function run(file, args = [], env = {}) {
  const options = "Deno" in globalThis
    ? ["run", "--allow-all", "--node-modules-dir=manual"]
    : [];
  const child = spawn(process.execPath, [...options, file, ...args], {
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  let look = () => {};
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (bytes) => {
      output += bytes;
      look();
    });
  }
  const ended = new Promise((resolve) =>
    child.on("close", (code) => resolve({ code, output }))
  );
  return {
    pid: child.pid,
    output: () => output,
    ended,
    kill: () => (child.kill("SIGKILL"), ended),
    printed: (pattern) =>
      new Promise((resolve, reject) => {
        look = () => pattern.test(output) && resolve();
        look();
        ended.then(() => reject(new Error(`it has ended:\n${output}`)));
      }),
  };
}

let scripts = 0;
/** Runs the text as a program of its own. */
export function program(text, env, suffix = "mjs") {
  const file = `script-${process.pid}-${++scripts}.${suffix}`;
  writeFileSync(file, text);
  return run(file, [], env);
}

export async function until(holds) {
  for (const end = Date.now() + 20_000; !await holds();) {
    if (Date.now() > end) throw new Error(`never came true: ${holds}`);
    await sleep(5);
  }
}

export function sleep(milliseconds) {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

/** Starts a process that owns the directory until `rest` ends. */
export async function ownerOf(
  directory,
  rest = 'await db.blpop("never", 0)',
  options = {},
) {
  const owner = program(`import process from "node:process";
    import { open } from "aikv";
    const db = await open(...${JSON.stringify([directory, options])});
    console.log("open");
    ${rest}`);
  await owner.printed(/^open/);
  return owner;
}

export async function pidOf(db) {
  return Number(/process_id:(\d+)/.exec(await db.info("server"))[1]);
}
