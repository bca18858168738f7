/** Tests of packages that need a program which a machine may not have. */

/** Whether a program can be started; asked for help, it does nothing else. */
function isThere(program: string): boolean {
  try {
    new Deno.Command(program, {
      args: ["--help"],
      stdin: "null",
      stdout: "null",
      stderr: "null",
    }).outputSync();
    return true;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}

/**
 * `Deno.test`, reported as ignored with the reason where one of the programs is
 * missing. `root` stands for the right to give files away, and `$NAME` for a variable.
 */
export function programTest(
  programs: readonly string[],
  name: string,
  run: (context: Deno.TestContext) => Promise<void>,
): void {
  const missing = programs.find((program) =>
    program === "root"
      ? Deno.uid() !== 0
      : program.startsWith("$")
      ? !Deno.env.get(program.slice(1))
      : !isThere(program)
  );
  Deno.test({
    name: missing === undefined ? name : `${name} (ignored: needs ${missing})`,
    ignore: missing !== undefined,
    fn: run,
  });
}
