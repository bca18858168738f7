/** Users as the console reads and changes them, with a real server. */

import { strict as assert } from "node:assert";
import { CommandFacts } from "../../../../console/command_facts.ts";
import {
  commandsInWords,
  patternsInWords,
  readUser,
  readUsers,
} from "../../../../console/users/acl_user.ts";
import {
  userAddress,
  userOfAddress,
} from "../../../../console/users/address.ts";
import {
  COMMAND_PRESETS,
  formOf,
  NEW_USER,
  rulesOf,
  withoutSecrets,
} from "../../../../console/users/changes.ts";
import { readRefusals } from "../../../../console/users/refusals.ts";
import { readSaving } from "../../../../console/users/saving.ts";
import { TcpSession } from "../../../_support/console_session.ts";
import { startServer } from "../../../_support/mod.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const ADA = bytes("ada");

async function withSession(
  run: (session: TcpSession) => Promise<void>,
): Promise<void> {
  await using server = await startServer();
  await using session = await TcpSession.open(server.port);
  await run(session);
}

Deno.test("rules are told in words where words can tell them", () => {
  const commands = {
    "+@all": "all",
    "-@all": "none",
    "+@all -@admin -keys": "all except @admin, keys",
    "-@all +@read +ping": "@read, ping",
    "-@all +@read -get": "@read except get",
    "-@all +@read -get +set": "+@read -get +set",
    "+@all -@admin +info": "+@all -@admin +info",
  };
  for (const [rules, text] of Object.entries(commands)) {
    assert.equal(commandsInWords(rules), text);
  }
  assert.equal(
    patternsInWords("~app:* %R~x %W~y %RW~z"),
    "app:*, x (read), y (write), z",
  );
  assert.deepEqual(["", "~*", "&*"].map(patternsInWords), [
    ...["none", "all", "all"],
  ]);
});

Deno.test("a user is made, and changed in what the form changes only", () =>
  withSession(async (session) => {
    const form = { ...NEW_USER, password: "a b>", keys: "app:* %R~x" };
    const rules = rulesOf(form);
    assert(!withoutSecrets(rules).includes("a b"));
    await session.call("ACL", "SETUSER", ADA, ...rules);
    const made = (await readUser(session, ADA))!;
    assert.deepEqual([made.isOn, made.passwordCount], [true, 1]);
    assert.deepEqual([made.keys, made.channels], ["~app:* %R~x", "&*"]);
    assert.equal(`-@all ${form.commands}`, made.commands);
    const before = formOf(made);
    assert.deepEqual(rulesOf(before, before), []);
    const after = {
      ...before,
      // No word can mean anything but a command here.
      commands: "get",
      selectors: "+set  ~y\n\n+ping",
      channels: "",
    };
    // Another has changed the keys meanwhile.
    await session.call("ACL", "SETUSER", ADA, "resetkeys", "~other");
    await session.call("ACL", "SETUSER", ADA, ...rulesOf(after, before));
    const changed = (await readUser(session, ADA))!;
    assert.deepEqual(
      [changed.keys, changed.commands, changed.channels, changed.passwordCount],
      ["~other", "-@all +get", "", 1],
    );
    assert.deepEqual(changed.selectors, [
      { commands: "-@all +set", keys: "~y", channels: "" },
      { commands: "-@all +ping", keys: "", channels: "" },
    ]);
    assert.equal(formOf(changed).selectors, "+set ~y\n+ping");
  }));

Deno.test("passwords are kept, added, replaced or not needed", () =>
  withSession(async (session) => {
    await session.call("ACL", "SETUSER", ADA, ">one");
    const before = formOf((await readUser(session, ADA))!);
    const change = async (passwordChoice: "add" | "replace" | "none") => {
      const form = { ...before, passwordChoice, password: passwordChoice };
      await session.call("ACL", "SETUSER", ADA, ...rulesOf(form, before));
      const user = (await readUser(session, ADA))!;
      return [user.passwordCount, user.isPasswordFree];
    };
    assert.deepEqual(await change("add"), [2, false]);
    assert.deepEqual(await change("none"), [0, true]);
    assert.deepEqual(await change("replace"), [1, false]);
  }));

Deno.test("every beginning for commands is one that the server takes", () =>
  withSession(async (session) => {
    for (const commands of Object.values(COMMAND_PRESETS)) {
      const rules = rulesOf({ ...NEW_USER, commands, passwordChoice: "none" });
      await session.call("ACL", "SETUSER", ADA, ...rules);
      const ask = (...args: string[]) =>
        session.call("ACL", "DRYRUN", ADA, ...args);
      assert.equal(await ask("get", "x"), "OK");
      const mayConfigure = await ask("config", "set", "a", "b") === "OK";
      assert.equal(mayConfigure, commands === "+@all");
    }
  }));

Deno.test("names of any bytes are found, also in the page's address", () =>
  withSession(async (session) => {
    const names = [bytes(`a"b'/\\x41%é`), new Uint8Array([0xff, 0x41])];
    for (const name of names) {
      await session.call("ACL", "SETUSER", name, "on");
      assert.deepEqual(userOfAddress(userAddress(name)), name);
    }
    const found = (await readUsers(session)).map(({ name }) => String(name));
    assert(names.every((name) => found.includes(String(name))));
    assert.equal(userOfAddress("#/users"), undefined);
    assert.equal(userOfAddress("#/users/user/%"), undefined);
  }));

Deno.test("refusals are told in words, and where users are saved", () =>
  withSession(async (session) => {
    await session.call(
      "ACL",
      "SETUSER",
      ADA,
      "on",
      ">pw",
      "+get",
      "+client",
      "~a",
    );
    const ada = await session.connect();
    await assert.rejects(ada.call("AUTH", "ada", "wrong"));
    await ada.call("AUTH", "ada", "pw");
    await ada.call("CLIENT", "SETNAME", "app");
    await assert.rejects(ada.call("GET", "b"));
    await assert.rejects(ada.call("CONFIG", "GET", "x"));
    const refusals = await readRefusals(session, 10);
    assert.deepEqual(refusals.map(({ user, text }) => `${user}: ${text}`), [
      "ada: no permission to run config|get",
      "ada: no permission to access the key b",
      "ada: wrong password or unknown user",
    ]);
    assert.equal(refusals[0].client, "app");
    assert.deepEqual(await readSaving(session), {
      command: undefined,
      file: "",
    });
    ada.close();
  }));

Deno.test("a page that is read-only may see refusals, but not clear them", () =>
  withSession(async (session) => {
    const facts = new CommandFacts((...args) => session.call(...args));
    assert.equal(await facts.mayWrite(["ACL", "LOG"]), false);
    assert.equal(await facts.mayWrite(["acl", "log", 10]), false);
    assert.equal(await facts.mayWrite(["ACL", "LOG", "Reset"]), true);
    assert.equal(await facts.mayWrite(["ACL", "SETUSER", "x"]), true);
  }));
