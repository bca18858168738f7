/** Node.js, for tests of what runs on it. */

import { repositoryRoot } from "./server.ts";

/** Node.js on PATH; the reason for its absence is for the names of tests. */
export async function findNode(): Promise<
  { readonly path: string | undefined; readonly reason: string }
> {
  try {
    const { stdout } = await new Deno.Command("node", { args: ["--version"] })
      .output();
    const version = new TextDecoder().decode(stdout).trim();
    return parseInt(version.slice(1)) >= 26
      ? { path: "node", reason: "" }
      : { path: undefined, reason: ` (skipped: Node.js is ${version})` };
  } catch {
    return { path: undefined, reason: " (skipped: there is no node)" };
  }
}

/** Writes a module, and all that it imports, as one that Node.js can run. */
export async function bundleForNode(from: string, to: string): Promise<void> {
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["bundle", "--quiet", "--platform=deno", "--output", to, from],
    // The import map is found from there.
    cwd: repositoryRoot,
  }).output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
}
