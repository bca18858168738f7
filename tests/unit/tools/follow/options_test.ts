import { strict as assert } from "node:assert";
import { parseOptions } from "../../../../src/tools/follow/options.ts";
import { UsageError } from "../../../../src/base/tool_options.ts";

const NO_ENVIRONMENT = () => undefined;

function parse(
  text: string,
  environment: Readonly<Record<string, string>> = {},
) {
  return parseOptions(text.split(" "), (name) => environment[name]);
}

Deno.test("URLs have users, passwords, ports and TLS as redis-cli has them", () => {
  const endpointOf = (url: string) => parse(`--from ${url} --to b`).from;
  const plain = {
    host: "old",
    port: 6379,
    isTls: false,
    user: "",
    password: "",
  };
  assert.deepEqual(endpointOf("old"), plain);
  assert.deepEqual(endpointOf("redis://old/"), plain);
  assert.deepEqual(endpointOf("redis://old:6379/0"), plain);
  assert.deepEqual(endpointOf("rediss://old:80"), {
    ...plain,
    port: 80,
    isTls: true,
  });
  assert.deepEqual(endpointOf("redis://secret@old"), {
    ...plain,
    password: "secret",
  });
  assert.deepEqual(endpointOf("redis://me:p%40/#s@[::1]:7000"), {
    host: "::1",
    port: 7000,
    isTls: false,
    user: "me",
    password: "p@/#s",
  });
});

Deno.test("passwords may come from the environment, with the user from the URL", () => {
  const { from, to } = parse("--from=redis://me:@a --to b", {
    AIKV_FROM_PASSWORD: "one",
    AIKV_TO_PASSWORD: "two",
  });
  assert.deepEqual(
    [from.user, from.password, to.password],
    ["me", "one", "two"],
  );
});

Deno.test("a command line that cannot be understood says why, without passwords", () => {
  const messageOf = (text: string) => {
    try {
      parseOptions(text.split(" "), NO_ENVIRONMENT);
    } catch (error) {
      assert(error instanceof UsageError);
      return error.message;
    }
    return "";
  };
  assert.match(messageOf("--from a"), /--to is missing/);
  assert.match(messageOf("--from a --to"), /--to requires a value/);
  assert.match(messageOf("--from a --to b --hold never"), /--hold must be/);
  assert.match(messageOf("--from http://a --to b"), /--from must be redis:/);
  assert.match(messageOf("--from a --to b:70000"), /--to must be redis:/);
  assert.match(messageOf("--from redis://a/3 --to b"), /remove \/3$/);
  assert.equal(
    messageOf("redis://me:secret@old --to b"),
    "Unknown option redis://…@old",
  );
});

Deno.test("--waive takes only names of warnings", () => {
  assert.throws(
    () => parse("--from a --to b --waive all"),
    /one of compactions, data, defaults, indexes, /,
  );
});
