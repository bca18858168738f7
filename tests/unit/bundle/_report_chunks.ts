/** Runs the bundle's server in place of its program, and reports each chunk as it loads. */

import { BUNDLE, PROGRAM } from "../../../bundle/output.ts";
import { Archive } from "../../../bundle/runtime/archive.ts";
import { Loader } from "../../../bundle/runtime/loader.ts";

class ReportingArchive extends Archive {
  override text(name: string): string {
    console.log(`<${name.replace(/\.js$/, "")}>`);
    return super.text(name);
  }
}

const loader = new Loader(new ReportingArchive(BUNDLE), PROGRAM.href);
await (loader.load("server").entry.main as () => Promise<void>)();
