import assert from "node:assert/strict";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "../../_support/temporary.ts";

const LAUNCHER = fileURLToPath(
  new URL("../../../bin/aikv-server", import.meta.url),
);

/** A program in place of the server: it tells what it was given. */
const PROGRAM = `
  if (Deno.args[0] === "stay") {
    Deno.addSignalListener("SIGTERM", () => Deno.exit(7));
    setInterval(() => {}, 1000);
  }
  console.log(JSON.stringify({
    pid: Deno.pid,
    args: Deno.args,
    directory: Deno.cwd(),
    executable: Deno.env.get("AIKV_EXECUTABLE"),
    openFiles: Deno.env.get("AIKV_OPEN_FILES_MAX"),
    home: denied(() => Deno.env.get("HOME")),
    run: denied(() => new Deno.Command("true").outputSync()),
    hostname: denied(() => Deno.hostname()),
  }));
  function denied(f: () => unknown) {
    try { f(); return false; } catch (error) { return (error as Error).name === "NotCapable"; }
  }
`;

interface Report {
  pid: number;
  args: string[];
  directory: string;
  executable: string;
  openFiles: string;
  home: boolean;
  run: boolean;
  hostname: boolean;
}

async function newDirectory(): Promise<string> {
  const directory = await temporaryDirectory();
  await Deno.writeTextFile(`${directory}/program.ts`, PROGRAM);
  return directory;
}

function launch(
  command: string,
  args: string[],
  directory: string,
  env: Record<string, string> = {},
): Deno.ChildProcess {
  return new Deno.Command(command, {
    args,
    cwd: directory,
    env: {
      AIKV_MAIN: `${directory}/program.ts`,
      AIKV_DENO: Deno.execPath(),
      ...env,
    },
    stdout: "piped",
    stderr: "piped",
  }).spawn();
}

async function report(process: Deno.ChildProcess): Promise<Report> {
  const output = await process.output();
  const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
  assert.equal(output.code, 0, text(output.stderr));
  return JSON.parse(text(output.stdout));
}

Deno.test("the launcher becomes the server: its pid, directory and arguments", async () => {
  const directory = await newDirectory();
  const args = ["x.conf", "--save", "", "a b", "é'\"\\$HOME"];
  const process = launch(LAUNCHER, args, directory);
  const told = await report(process);
  assert.equal(told.pid, process.pid);
  assert.equal(told.directory, directory);
  assert.deepEqual(told.args, args);
  assert.equal(told.executable, LAUNCHER);
  assert.match(told.openFiles, /^(\d+|unlimited)$/);
  assert(
    told.home && told.run && told.hostname,
    "what is not needed is denied",
  );
});

Deno.test("the launcher works through links and from PATH", async () => {
  const directory = await newDirectory();
  await Deno.symlink(LAUNCHER, `${directory}/first`);
  await Deno.mkdir(`${directory}/sub`);
  await Deno.symlink("../first", `${directory}/sub/redis-server`);
  const byPath = await report(
    launch(`${directory}/sub/redis-server`, [], directory),
  );
  assert.equal(byPath.executable, LAUNCHER);
  const path = `${directory}/sub:/usr/bin:/bin`;
  const shell = launch("/bin/sh", ["-c", "exec redis-server"], directory, {
    PATH: path,
  });
  const byName = await report(shell);
  assert.equal(byName.pid, shell.pid);
});

Deno.test("signals reach the server itself", async () => {
  const directory = await newDirectory();
  const process = launch(LAUNCHER, ["stay"], directory);
  const reader = process.stdout.getReader();
  await reader.read();
  process.kill("SIGTERM");
  assert.equal((await process.status).code, 7);
  await reader.cancel();
  await process.stderr.cancel();
});

Deno.test("a script in place of Deno is not left between", async () => {
  const directory = await newDirectory();
  await Deno.writeTextFile(
    `${directory}/deno`,
    `#!/bin/sh\n'${Deno.execPath()}' "$@"\n`,
    { mode: 0o755 },
  );
  const env = { AIKV_DENO: "", PATH: `${directory}:/usr/bin:/bin` };
  const process = launch(LAUNCHER, [], directory, env);
  assert.equal((await report(process)).pid, process.pid);
});

Deno.test("a Deno on PATH that is too old is passed over, or named", async () => {
  const directory = await newDirectory();
  await Deno.mkdir(`${directory}/old`);
  // Without a first line of `#!`, it counts as the binary itself.
  await Deno.writeTextFile(`${directory}/old/deno`, "echo deno 2.9.6\n", {
    mode: 0o755,
  });
  const env = { AIKV_DENO: "", PATH: `${directory}/old:/usr/bin:/bin` };
  const process = launch(LAUNCHER, [], directory, env);
  assert.equal((await report(process)).pid, process.pid);
  await Deno.mkdir(`${directory}/bin`);
  await Deno.copyFile(LAUNCHER, `${directory}/bin/aikv-server`);
  const { stderr } = await launch(
    `${directory}/bin/aikv-server`,
    [],
    directory,
    env,
  ).output();
  assert.match(
    new TextDecoder().decode(stderr),
    /old.deno is deno 2.9.6, and AiKv needs 2.9/,
  );
});

Deno.test("the launcher says what is missing", async () => {
  const directory = await newDirectory();
  await Deno.mkdir(`${directory}/bin`);
  await Deno.copyFile(LAUNCHER, `${directory}/bin/aikv-server`);
  const attempt = async (env: Record<string, string>) => {
    const output = await launch(
      `${directory}/bin/aikv-server`,
      [],
      directory,
      env,
    ).output();
    assert.equal(output.code, 1);
    return new TextDecoder().decode(output.stderr);
  };
  assert.match(
    await attempt({ AIKV_MAIN: "" }),
    /wasm\/aikv\.wasm is missing\. Build it/,
  );
  assert.match(
    await attempt({ AIKV_DENO: "", PATH: directory }),
    /Deno is not on PATH/,
  );
});

/** The arguments that the launcher gives Deno when it is called by this path. */
async function denoArguments(path: string, ...args: string[]) {
  const { stdout } = await launch(path, args, "/", {
    AIKV_MAIN: "",
    AIKV_V8_FLAGS: "",
    AIKV_DENO: "/bin/echo",
  }).output();
  return new TextDecoder().decode(stdout).trim();
}

Deno.test("AIKV_V8_FLAGS replaces all default flags", async () => {
  const { stdout } = await launch(LAUNCHER, [], "/", {
    AIKV_DENO: "/bin/echo",
    AIKV_V8_FLAGS: "--max-old-space-size=200",
  }).output();
  assert.deepEqual(new TextDecoder().decode(stdout).match(/--v8-flags=\S+/g), [
    "--v8-flags=--max-old-space-size=200",
  ]);
});

Deno.test("the launcher runs the bundle, unless a checkout has changed since it was made", async () => {
  const root = await temporaryDirectory();
  const inputs = [
    ...["src/deep/a.ts", "bundle/build.ts", "wasm/constants.ts"],
    ...["deno.json", "deno.lock"],
  ];
  const create = (path: string): void => {
    Deno.mkdirSync(dirname(`${root}/${path}`), { recursive: true });
    Deno.writeTextFileSync(`${root}/${path}`, "");
  };
  const nowSeconds = Date.now() / 1000;
  const touch = (path: string, hours: number): void =>
    Deno.utimeSync(`${root}/${path}`, 0, nowSeconds + hours * 3600);
  const program = async (): Promise<string> =>
    (await denoArguments(`${root}/bin/aikv-server`)).split(`${root}/`).at(-1)!;
  [...inputs, "wasm/aikv.wasm", "node_modules/fengari"].forEach(create);
  Deno.mkdirSync(`${root}/bin`);
  Deno.copyFileSync(LAUNCHER, `${root}/bin/aikv-server`);
  assert.equal(await program(), "src/main.ts");

  create("dist/server/aikv.bundle");
  touch("dist/server/aikv.bundle", 1);
  assert.equal(await program(), "dist/server/main.mjs");
  // Removing or renaming a file changes only its folder.
  for (const path of [...inputs, "src/deep"]) {
    touch(path, 2);
    assert.equal(await program(), "src/main.ts", path);
    touch(path, 0);
  }

  Deno.symlinkSync("aikv-server", `${root}/bin/aikv-follow`);
  const tool = () => denoArguments(`${root}/bin/aikv-follow`);
  create("dist/tools/follow.mjs");
  touch("dist/tools", 1);
  assert.match(await tool(), /dist\/tools\/follow\.mjs$/);
  touch("dist/tools", -1);
  assert.match(await tool(), /src\/bin\/follow\.ts$/);

  // An installation has no bundle/, and its times mean nothing.
  touch("src/deep", 2);
  Deno.removeSync(`${root}/bundle`, { recursive: true });
  assert.equal(await program(), "dist/server/main.mjs");
});

const permissionsIn = (text: string) => text.match(/--allow-\S+/g)!.toSorted();

Deno.test("each tool has its own permissions, whatever a link to it is called", async () => {
  const bin = dirname(LAUNCHER);
  const directory = await newDirectory();
  for (
    const [name, expected] of Object.entries({
      "aikv-backup": [
        "--allow-env=AIKV_BACKUP_ARGUMENTS,AIKV_FROM_PASSWORD,AIKV_TO_PASSWORD,AIKV_LOADER_VARIABLES,TMPDIR," +
        "AWS_*,SMITHY_*,_X_AMZN_TRACE_ID,HOME,USERPROFILE,HOMEPATH,HOMEDRIVE",
        ...["--allow-net", "--allow-read", `--allow-run=${bin}/aikv-server`],
        ...["--allow-sys=uid,osRelease,homedir", "--allow-write"],
      ],
      "aikv-check": ["--allow-read", "--allow-write"],
      "aikv-follow": [
        "--allow-env=AIKV_FOLLOW_ARGUMENTS,AIKV_FROM_PASSWORD,AIKV_TO_PASSWORD",
        ...["--allow-net", "--allow-read"],
      ],
      "aikv-cluster": [
        "--allow-env=AIKV_CLUSTER_ARGUMENTS,AIKV_LOADER_VARIABLES,AIKV_ETCD",
        ...["--allow-net", "--allow-read"],
        `--allow-run=${bin}/aikv-server,${bin}/aikv-cluster`,
        ...["--allow-sys=uid", "--allow-write"],
      ],
    })
  ) {
    const link = `${directory}/link-to-${name}`;
    await Deno.symlink(`${bin}/${name}`, link);
    const text = await denoArguments(link, "start", "secret");
    assert.deepEqual(permissionsIn(text), expected);
    assert.equal(text.includes("secret"), name === "aikv-check");
  }
});

Deno.test("aikv-cluster reaches other machines without running programs, and writes only to a local cluster", async () => {
  const remote = [
    "--allow-env=AIKV_CLUSTER_ARGUMENTS,AIKV_PASSWORD,REDISCLI_AUTH",
    ...["--allow-net", "--allow-read"],
  ];
  const local = [...remote, "--allow-sys=uid", "--allow-write"];
  for (
    const [line, expected] of Object.entries({
      "status": remote,
      "apply --shard a:1": remote,
      "remove-shard --node a:1 --shard a:2": remote,
      "rotate-secret --node a:1": remote,
      "rotate-secret --dir here": local,
      "resize --shards 2": local,
      "remove-shard --shard node2": local,
      "apply --shard node1 --dir here": local,
    })
  ) {
    const path = `${dirname(LAUNCHER)}/aikv-cluster`;
    const text = await denoArguments(path, ...line.split(" "));
    assert.deepEqual(permissionsIn(text), expected, line);
  }
});

Deno.test("the compiled executable has the permissions of bin/aikv-server, and those that the tools add", async () => {
  const { tasks } = JSON.parse(
    await Deno.readTextFile(`${dirname(LAUNCHER)}/../deno.json`),
  );
  const launched = await denoArguments(LAUNCHER);
  const [, command] = tasks.compile.command.replaceAll("'", "").split("&&");
  const others = (text: string) =>
    permissionsIn(text).filter((one) => !/allow-(env|run)/.test(one));
  assert.deepEqual(others(command), others(launched));
  const variables = (text: string) =>
    /--allow-env=(\S+)/.exec(text)![1].split(",");
  for (const tool of ["server", "backup", "cluster", "follow"]) {
    const names = variables(
      await denoArguments(`${dirname(LAUNCHER)}/aikv-${tool}`),
    );
    for (const name of names) {
      assert.ok(
        variables(command).includes(name.replace(/^AIKV_.*/, "AIKV_*")),
        name,
      );
    }
  }
  const v8Flags = (text: string) => /--v8-flags=\S+/.exec(text)![0];
  assert.equal(v8Flags(command), v8Flags(launched));
});

Deno.test("the tasks of the tools that start no server need no shell, and have the launcher's permissions", async () => {
  const bin = dirname(LAUNCHER);
  const { tasks } = JSON.parse(await Deno.readTextFile(`${bin}/../deno.json`));
  for (
    const [task, tool] of [
      ["check-files", "aikv-check"],
      ["follow", "aikv-follow"],
    ]
  ) {
    const { command } = tasks[task];
    const [program, ...args] = command.split(" ");
    assert.equal(program, "deno");
    const launched = await denoArguments(`${bin}/${tool}`);
    assert.deepEqual(permissionsIn(command), permissionsIn(launched));
    const { stdout } = await launch(
      Deno.execPath(),
      [...args, "--help"],
      dirname(bin),
    ).output();
    assert.match(new TextDecoder().decode(stdout), new RegExp(tool));
  }
});
