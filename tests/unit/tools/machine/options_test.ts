import assert from "node:assert/strict";
import {
  parseOptions,
  type StartOptions,
} from "../../../../src/tools/machine/options.ts";
import { UsageError } from "../../../../src/base/tool_options.ts";

const NONE: StartOptions = {
  nodes: undefined,
  replicas: undefined,
  isInBackground: false,
  directives: [],
};

function parse(line: string) {
  return parseOptions(line === "" ? [] : line.split(" "), "/user");
}

Deno.test("a command is about a folder of the working directory, or the one that is named", () => {
  const command = "stop";
  assert.deepEqual(parse("stop"), { command, directory: "/user/aikv-cluster" });
  assert.deepEqual(parse("stop --dir x"), { command, directory: "/user/x" });
  assert.deepEqual(parse("stop --dir /x"), { command, directory: "/x" });
  assert.equal(parse("stop --dir ../x").directory, "/x");
});

Deno.test("start keeps its own options, and has the others for the nodes", () => {
  const request = parseOptions([
    ...["start", "/etc/redis.conf", "--nodes", "6", "--replicas", "1"],
    ...["--save", "3600", "1", "300", "100", "--requirepass", "a b"],
    ...["--FORWARD", "no", "--daemonize", "yes", "--maxmemory", "4gb"],
  ], "/user");
  assert.deepEqual(request, {
    command: "start",
    directory: "/user/aikv-cluster",
    ...{
      nodes: 6,
      replicas: 1,
      isInBackground: true,
      directives: [
        ["include", "/etc/redis.conf"],
        ["save", "3600", "1", "300", "100"],
        ["requirepass", "a b"],
        ["cluster-forward", "no"],
        ["maxmemory", "4gb"],
      ],
    },
  });
  assert.deepEqual(parse("start"), {
    command: "start",
    directory: "/user/aikv-cluster",
    ...NONE,
  });
});

Deno.test("a command line that cannot be meant says what is wrong", () => {
  const refused: Readonly<Record<string, RegExp>> = {
    "": /^Missing command/,
    "restrat": /Unknown command restrat. .*restart/,
    "--nodes 8": /Unknown command --nodes/,
    "start --nodes": /^--nodes requires a value/,
    "start --nodes 0": /^--nodes must be a number from 1/,
    "start --nodes 1e3": /^--nodes must be a number/,
    "start --replicas -1": /^--replicas must be a number from 0/,
    "start --daemonize maybe": /^--daemonize must be yes or no/,
    "start --cluster-enabled no": /remove --cluster-enabled/,
    "serve --secret-file s --shards 0": /^--shards must be a number from 1/,
    "start -": /from standard input/,
    "start --version": /does not support the option --version/,
    "stop --nodes 3": /^stop accepts only --dir, not nodes/,
    "stop --port 7000": /^stop accepts only --dir, not port/,
  };
  for (const [line, message] of Object.entries(refused)) {
    assert.throws(() => parse(line), (error) => {
      assert(error instanceof UsageError);
      assert.match(error.message, message, line);
      return true;
    });
  }
});

Deno.test("TLS files are found from the working directory, and other files from each node's", () => {
  const { directives } = parse("start --tls-cert-file s.crt --logfile log");
  assert.deepEqual(directives, [
    ["tls-cert-file", "/user/s.crt"],
    ["logfile", "log"],
  ]);
});
