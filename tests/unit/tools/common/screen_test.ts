import { strict as assert } from "node:assert";
import { Screen } from "../../../../src/tools/common/screen.ts";
import { FakeClock } from "../follow/_fake_servers.ts";

function start(columns?: number) {
  let output = "";
  const clock = new FakeClock();
  const screen = new Screen({
    columns: () => columns,
    write: (text) => void (output += text),
  }, clock);
  return { screen, clock, output: () => output };
}

Deno.test("on a terminal a status of several lines takes the place of the last one", () => {
  const { screen, output } = start(10);
  screen.status("a", "first\n  line two, too long");
  screen.status("a", "second");
  screen.line("stays");
  const clear = "\r\x1b[K";
  assert.equal(
    output(),
    `${clear}first\n  line tw${clear}\x1b[A${clear}second${clear}stays\n`,
  );
});

Deno.test("elsewhere a status is written now and then, and with each new subject", () => {
  const { screen, clock, output } = start();
  screen.status("a", "one\ntwo");
  screen.status("a", "not yet");
  screen.status("b", "three");
  clock.sleep(5000);
  screen.status("b", "four");
  assert.equal(output(), "one\ntwo\nthree\nfour\n");
});
