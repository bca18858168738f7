/** Facts of scripts in which Redis 7.4 differs from 7.0: those of 7.4.1. */

import assert from "node:assert/strict";
import { scriptTest } from "./lua_tiers.ts";
import { Scripting } from "../../../src/scripting/node/scripting.ts";

function command(...words: readonly string[]): string {
  return `*${words.length}\r\n` +
    words.map((word) => `$${word.length}\r\n${word}\r\n`).join("");
}

function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`;
}

const ECHOED: Readonly<Record<string, string>> = {
  "0.1": "0.1",
  "1/3": "0.3333333333333333",
  "1e17": "100000000000000000",
  "99999999999999999": "100000000000000000",
  "-0": "0",
  "2^53 + 2": "9007199254740994",
  "2^62": "4611686018427387904",
  "-(2^63)": "-9223372036854776000",
  "1e300": "1e+300",
  "-1/0": "-inf",
  "0/0": "-nan",
};

for (const [number, text] of Object.entries(ECHOED)) {
  scriptTest(
    `${number} is ${text} to a command that a script calls`,
    async (start) => {
      const client = (await start()).connect();
      const script = `return redis.call('ECHO', ${number})`;
      assert.equal(
        await client.sendRaw(command("EVAL", script, "0")),
        bulk(text),
      );
    },
  );
}

scriptTest(
  "a large whole number from a script is one to INCR",
  async (start) => {
    const client = (await start()).connect();
    const script =
      "redis.call('SET', 'n', 1e17) return redis.call('INCR', 'n')";
    await client.sendRaw(command("EVAL", script, "0"));
    assert.equal(await client.send("GET n"), bulk("100000000000000001"));
  },
);

/** Commands that wait, and what they give in a script while there is nothing. */
const WAITING = [
  ...["'BLPOP', 'l', 0", "'BRPOP', 'l', 0", "'BRPOPLPUSH', 'l', 'm', 0"],
  ...["'BLMOVE', 'l', 'm', 'LEFT', 'LEFT', 0", "'BLMPOP', 0, 1, 'l', 'LEFT'"],
  ...["'BZPOPMIN', 'z', 0", "'BZPOPMAX', 'z', 0", "'BZMPOP', 0, 1, 'z', 'MIN'"],
  "'XREAD', 'BLOCK', 0, 'STREAMS', 's', '$'",
  "'XREADGROUP', 'GROUP', 'g', 'c', 'BLOCK', 0, 'STREAMS', 's', '>'",
];

scriptTest(
  "commands that wait do not wait in scripts and functions",
  async (start) => {
    const client = (await start()).connect();
    await client.send("XGROUP CREATE s g $ MKSTREAM");
    for (const call of WAITING) {
      const body = `return redis.call(${call})`;
      assert.equal(
        await client.sendRaw(command("EVAL", body, "0")),
        "$-1\r\n",
        call,
      );
      const library =
        `#!lua name=l\nredis.register_function('f', function() ${body} end)`;
      await client.sendRaw(command("FUNCTION", "LOAD", "REPLACE", library));
      assert.equal(await client.send("FCALL f 0"), "$-1\r\n", call);
    }
  },
);

scriptTest(
  "commands that wait act in scripts if there is something",
  async (start) => {
    const client = (await start()).connect();
    await client.send("RPUSH l a b", "ZADD z 1 c");
    const script =
      "return {redis.call('BLPOP', 'l', 0), redis.call('BLMOVE', 'l', 'm', 'LEFT', 'LEFT', 0), redis.call('BZPOPMIN', 'z', 0)}";
    assert.equal(
      await client.sendRaw(command("EVAL", script, "0")),
      `*3\r\n*2\r\n${bulk("l")}${bulk("a")}${bulk("b")}*3\r\n${bulk("z")}${
        bulk("c")
      }${bulk("1")}`,
    );
  },
);

scriptTest("os has clock and nothing else", async (start) => {
  const client = (await start()).connect();
  const script =
    "local names = {} for name in pairs(os) do names[#names + 1] = name end return {type(os.clock()), unpack(names)}";
  assert.equal(
    await client.sendRaw(command("EVAL", script, "0")),
    `*2\r\n${bulk("number")}${bulk("clock")}`,
  );
});

scriptTest("a script can ask how much memory is in use", async (start) => {
  const test = await start();
  test.heapUsedBytes = 3_000_000;
  const script = "return {collectgarbage('count'), gcinfo()}";
  assert.equal(
    await test.connect().sendRaw(command("EVAL", script, "0")),
    "*2\r\n:2929\r\n:2929\r\n",
  );
});

scriptTest(
  "cjson refuses an array whose text would be too long before it begins",
  async (start) => {
    const client = (await start()).connect();
    const script =
      "cjson.encode_sparse_array(false, 0) return {pcall(cjson.encode, {[2^30] = 1})}";
    assert.match(
      await client.sendRaw(command("EVAL", script, "0")),
      /not enough memory/,
    );
  },
);

scriptTest("TIME is the same all through a script", async (start) => {
  const test = await start();
  const client = test.connect();
  let { nowMs } = test;
  // It is later each time that somebody looks.
  Object.defineProperty(test, "nowMs", { get: () => nowMs++ });
  const script =
    "local a = redis.call('TIME') local b = redis.call('TIME') return a[1] == b[1] and a[2] == b[2]";
  assert.equal(await client.sendRaw(command("EVAL", script, "0")), ":1\r\n");
});

scriptTest(
  "scripts that EVAL has brought make room for others, the least recently used first",
  async (start) => {
    const test = await start();
    const client = test.connect();
    const digest = async (script: string) =>
      (await client.sendRaw(command("SCRIPT", "LOAD", script))).split(
        "\r\n",
      )[1];
    const lasting = await digest("return 'lasting'");
    for (let i = 1; i <= 500; i++) {
      await client.sendRaw(command("EVAL", `return ${i}`, "0"));
    }
    await client.sendRaw(command("EVAL", "return 1", "0"));
    await client.sendRaw(command("EVAL", "return 501", "0"));
    assert.equal(test.server.get(Scripting).figures.scripts, 501);
    assert.equal(test.server.stats.evictedScripts, 1);
    assert.equal(await client.send(`EVALSHA ${lasting} 0`), bulk("lasting"));
    // `return 1` and `return 2`.
    assert.equal(
      await client.send(
        "SCRIPT EXISTS e0e1f9fabfc9d4800c877a703b823ac0578ff8db 7f923f79fe76194c868d7e1d0820de36700eb649",
      ),
      "*2\r\n:1\r\n:0\r\n",
    );
  },
);

scriptTest(
  "endless recursion is told with script and line, and comes as deep as in Redis",
  async (start) => {
    const client = (await start()).connect();
    const f = "local n = 0\nlocal function f() n = n + 1 return 1 + f() end";
    const reply = await client.sendRaw(command("EVAL", `${f} return f()`, "0"));
    assert.match(
      reply,
      /^-ERR user_script:2: stack overflow script: [0-9a-f]{40}, on @user_script:2\.\r\n$/,
    );
    const depth = await client.sendRaw(
      command("EVAL", `${f} pcall(f) return n`, "0"),
    );
    assert.equal(depth, ":19997\r\n");
  },
);

scriptTest(
  "a handler that runs into the limit itself is an error in error handling",
  async (start) => {
    const client = (await start()).connect();
    const script =
      "local function f() return 1 + f() end return {xpcall(f, f)}";
    assert.equal(
      await client.sendRaw(command("EVAL", script, "0")),
      `*2\r\n$-1\r\n${bulk("error in error handling")}`,
    );
  },
);
