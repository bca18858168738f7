/** Turns the code blocks of a page into shell commands. */

import { spawnSync } from "node:child_process";
import { blocksOf } from "../../unit/docs/_manual.ts";

/** The prompt of the shell or of redis-cli. */
const PROMPT = /^(\$|>|127\.0\.0\.1:6379>) /m;

/** A text as one word of the shell. */
export const quote = (text) => `'${text.replaceAll("'", "'\\''")}'`;

/** The command that creates a file. */
export const write = (path, text) => `printf %s ${quote(text)} >${path}`;

function isIncomplete(script) {
  const { stderr } = spawnSync("bash", ["-nc", script], { env: {} });
  return script.endsWith("\\") || /end.of.file|EOF/.test(stderr);
}

function ofScript(text) {
  const commands = [];
  for (const line of text.trimEnd().split("\n")) {
    const isContinued = commands.length > 0 && isIncomplete(commands.at(-1));
    commands.push(isContinued ? `${commands.pop()}\n${line}` : line);
  }
  return commands.map((typed) => ({ typed, script: typed }));
}

function ofTranscript(text) {
  const [, ...parts] = text.split(PROMPT);
  const examples = [];
  while (parts.length > 0) {
    const prompt = parts.shift();
    const [, typed, shown] = /(.*)\n([^]*)/.exec(parts.shift());
    if (prompt !== "$") {
      examples.push({ typed, shown, script: `redis-cli <<<${quote(typed)}` });
    } else if (/^cat \S+$/.test(typed)) {
      examples.push({ typed, script: write(typed.slice(4), shown) });
    } else examples.push({ typed, shown, script: typed });
  }
  return examples;
}

/**
 * The examples of a page, in order: what is `typed`, the `script` that does so, and for
 * a transcript the output that is `shown`. `$ cat FILE` creates its file, and so does a
 * program whose first line is a comment with a file name.
 */
export function examplesOf(page) {
  return blocksOf(page).flatMap(({ language, text }) => {
    if (text.search(PROMPT) === 0) return ofTranscript(text);
    if (/^(sh|bash|shell|console)$/.test(language)) return ofScript(text);
    const file = /^(?:\/\/|#) (\S+\.\w+)\n/.exec(text)?.[1];
    return file ? [{ typed: file, script: write(file, text) }] : [];
  });
}
