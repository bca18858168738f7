import { loadBenchmarks } from "./micro/_load.ts";

await loadBenchmarks("kernels");
