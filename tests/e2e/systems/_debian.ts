/** A small Debian system in a folder. */

import { temporaryDirectory } from "../../_support/temporary.ts";
import { outputOf } from "../_installed.ts";

export async function makeDebian(...packages) {
  const root = `${await temporaryDirectory()}/root`;
  await outputOf([
    ...[
      "mmdebstrap",
      "--quiet",
      "--mode=root",
      "--variant=apt",
      "--skip=check/empty",
    ],
    ...packages.map((name) => `--include=${name}`),
    ...["bookworm", root],
  ]);
  return root;
}
