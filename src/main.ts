/**
 * The server as a program of Deno's.
 *
 * @module
 */

import { denoPlatform } from "./platform/deno/mod.ts";
import { serve } from "./bin/serve.ts";

if (import.meta.main) await serve(denoPlatform, Deno.args);
