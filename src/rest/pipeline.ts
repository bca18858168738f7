/** Runs the commands of a request one after another, including those that the server does not see. */

import { concatenated, toBytes } from "../base/byte_string.ts";
import { frameOf, type Part } from "../base/resp/encoder.ts";
import { bulkOf, elementsOf, isError, lineOf } from "../base/resp/replies.ts";
import { type Batch, type Command, Refusal, wellFormed } from "./requests.ts";
import type { Session, Take } from "./session.ts";

/** The keys of one `SCAN … WITHTYPE`, each of which becomes a command. */
const TYPED_PAGE_BYTES_MAX = 4 * 1024 * 1024;

type Runner = Pick<Session, "run">;

function isWord(part: Part, word: string): boolean {
  return typeof part === "string" && part.length === word.length &&
    part.toLowerCase() === word;
}

/** Passes on one reply for each command. Rejects with a `Refusal`. */
export async function runPipeline(
  session: Runner,
  commands: Batch["commands"],
  take: Take,
): Promise<void> {
  // A transaction must not commit without one of its commands.
  if (
    commands.some((one) => typeof one !== "string" && isWord(one[0], "multi"))
  ) {
    return await session.run(wellFormed(commands), take);
  }
  const plain: Command[] = [];
  for (const command of commands) {
    const special = typeof command === "string"
      ? command
      : withoutTypeOption(command);
    if (special === undefined) {
      plain.push(command as Command);
      continue;
    }
    if (plain.length > 0) await session.run(plain.splice(0), take);
    await take(
      typeof special === "string"
        ? toBytes(`-${special}\r\n`)
        : await scanWithTypes(session, special),
    );
  }
  if (plain.length > 0) await session.run(plain, take);
}

/** The plain SCAN of Upstash's `SCAN … WITHTYPE`; undefined for any other command. */
function withoutTypeOption(command: Command): Command | undefined {
  if (!isWord(command[0], "scan")) return undefined;
  // Every other option has a value.
  for (let at = 2; at < command.length; at += 2) {
    if (isWord(command[at], "withtype")) return command.toSpliced(at, 1);
  }
}

/** The reply of a SCAN, with each key followed by its type. */
async function scanWithTypes(
  session: Runner,
  scan: Command,
): Promise<Uint8Array> {
  let page: Uint8Array = new Uint8Array();
  await session.run([scan], (reply) => {
    if (reply.length > TYPED_PAGE_BYTES_MAX) {
      throw new Refusal("ERR max response size exceeded");
    }
    page = reply.slice();
  });
  if (isError(page)) return page;
  const [cursor, list] = elementsOf(page)!;
  const keys = elementsOf(list)!.map((key) => bulkOf(key)!);
  if (keys.length === 0) return page;
  const pairs: Part[] = [];
  let error: Uint8Array | undefined;
  let at = 0;
  await session.run(keys.map((key) => ["TYPE", key]), (reply) => {
    const [key, type] = [keys[at++], lineOf(reply)];
    if (isError(reply)) error ??= reply.slice();
    else if (type !== "none") pairs.push(key, type);
  });
  return error ?? concatenated([toBytes("*2\r\n"), cursor, frameOf(pairs)]);
}
