/** The program that runs the bundle beside it. For a worker, its URL's query names the chunk. */

import { Archive } from "./archive.ts";
import { Loader } from "./loader.ts";
import { mapStackTraces } from "./stack_traces.ts";

const { url } = import.meta;
const archive = new Archive(new URL("aikv.bundle", url));
mapStackTraces(archive);
const [, worker] = url.split("?");
const { entry } = new Loader(archive, url).load(worker ?? "server");
if (worker === undefined) await (entry.main as () => Promise<unknown>)();
