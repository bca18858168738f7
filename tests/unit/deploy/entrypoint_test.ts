/** The image's entry point, with a root and programs that are only played. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";

const ENTRYPOINT = fileURLToPath(
  new URL("../../../deploy/docker/entrypoint.sh", import.meta.url),
);

/** A line for each call: the user's number, then the words in brackets. */
const SHOW = `
show() {
  line=$(id -u)
  for word; do line="$line [$word]"; done
  echo "$line"
}`;

const PROGRAMS: Readonly<Record<string, string>> = {
  id: 'echo "$PLAYED_USER"',
  find: `${SHOW}\nshow find "$@"\nexit "\${FIND_STATUS-0}"`,
  // Who has no capabilities cannot become anybody else.
  setpriv: `
    [ -z "\${IS_POWERLESS-}" ] || exit 127
    options=
    while case $1 in -*) ;; *) false ;; esac; do options="$options $1"; shift; done
    [ "$options" = " --reuid=aikv --regid=aikv --clear-groups --no-new-privs" ] || exit 1
    PLAYED_USER=999 exec "$@"`,
  "aikv-server": `${SHOW}\nshow aikv-server "$@"; umask`,
  "redis-server": `${SHOW}\nshow redis-server "$@"`,
  "aikv-cluster": `${SHOW}\nshow aikv-cluster "$@"`,
  "redis-cli": `${SHOW}\nshow redis-cli "$@"`,
};

interface Run {
  readonly lines: readonly string[];
  readonly errorText: string;
}

/** Starts a container, so to speak, as root unless `environment` names another user. */
async function start(
  args: readonly string[],
  environment: Record<string, string> = {},
  files: Record<string, string> = {},
): Promise<Run> {
  const directory = await Deno.makeTempDir();
  try {
    for (const [name, text] of Object.entries(PROGRAMS)) {
      const path = `${directory}/${name}`;
      await Deno.writeTextFile(path, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    }
    for (const [name, text] of Object.entries(files)) {
      await Deno.writeTextFile(`${directory}/${name}`, text);
    }
    const { stdout, stderr, success } = await new Deno.Command("/bin/sh", {
      args: ["-c", 'umask 0022; exec "$0" "$@"', ENTRYPOINT, ...args],
      cwd: directory,
      env: {
        PATH: `${directory}:${Deno.env.get("PATH")}`,
        PLAYED_USER: "0",
        ...environment,
      },
    }).output();
    const errorText = new TextDecoder().decode(stderr);
    assert(success, errorText);
    return {
      lines: new TextDecoder().decode(stdout).trim().split("\n"),
      errorText,
    };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

const GIVES_DATA =
  "0 [find] [/data] [!] [-user] [aikv] [-exec] [chown] [-h] [aikv:aikv] [{}] [+]";

Deno.test("root gives /data to the server, which runs as an ordinary user", async () => {
  assert.deepEqual((await start(["aikv-server", "--port", "7000"])).lines, [
    GIVES_DATA,
    "999 [aikv-server] [--port] [7000]",
    "0077",
  ]);
});

Deno.test("options, a configuration file or nothing at all are the server's arguments", async () => {
  const user = { PLAYED_USER: "1000" };
  const first = async (args: string[], files?: Record<string, string>) =>
    (await start(args, user, files)).lines[0];
  assert.equal(await first([]), "1000 [aikv-server]");
  assert.equal(
    await first(["--save", "", "--requirepass", "a b"]),
    "1000 [aikv-server] [--save] [] [--requirepass] [a b]",
  );
  assert.equal(
    await first(["some.conf", "--port", "1"], { "some.conf": "port 2\n" }),
    "1000 [aikv-server] [some.conf] [--port] [1]",
  );
});

Deno.test("the names of other images' servers work", async () => {
  assert.equal(
    (await start(["redis-server", "--appendonly", "yes"])).lines[1],
    "999 [redis-server] [--appendonly] [yes]",
  );
});

Deno.test("questions, and a configuration from standard input, stay first", async () => {
  for (const word of ["-v", "--version", "--help", "-"]) {
    const { lines } = await start([word], { PLAYED_USER: "1" });
    assert.equal(lines[0], `1 [aikv-server] [${word}]`);
  }
});

Deno.test("words of VALKEY_EXTRA_FLAGS come last", async () => {
  const { lines } = await start(["--port", "1"], {
    VALKEY_EXTRA_FLAGS: "--port 2",
    PLAYED_USER: "1",
  });
  assert.equal(
    lines[0],
    "1 [aikv-server] [--port] [1] [--port] [2]",
  );
});

Deno.test("a cluster runs as the server does", async () => {
  const { lines } = await start(["aikv-cluster", "start"]);
  assert.deepEqual(lines, [GIVES_DATA, "999 [aikv-cluster] [start]"]);
});

Deno.test("other commands run as they are, as who starts them", async () => {
  const { lines } = await start(["redis-cli", "-h", "cache", "ping"]);
  assert.deepEqual(lines, ["0 [redis-cli] [-h] [cache] [ping]"]);
});

Deno.test("root without the right to change users goes on as root", async () => {
  const { lines } = await start(["aikv-server"], { IS_POWERLESS: "yes" });
  assert.equal(lines[0], "0 [aikv-server]");
});

Deno.test("files that nobody can give away do not keep the server from starting", async () => {
  const { lines, errorText } = await start(["aikv-server"], {
    FIND_STATUS: "1",
  });
  assert.match(errorText, /cannot be given to the user aikv/);
  assert.equal(lines[1], "999 [aikv-server]");
});
