/** Runs the bundle's server in place of its program, and reports each chunk as it loads. */

import { BUNDLE, PROGRAM } from "../../../bundle/output.ts";
import { Archive } from "../../../bundle/runtime/archive.ts";
import { Loader } from "../../../bundle/runtime/loader.ts";

const loader = new Loader(new Archive(BUNDLE), PROGRAM.href);
loader.scripts.set = (name, script): typeof loader.scripts => {
  const isCached = script.cachedDataRejected === false;
  console.log(`<${name}${isCached ? "" : " without its cache"}>`);
  return loader.scripts;
};
await (loader.load("server").entry.main as () => Promise<void>)();
