/** The list of all suites. */

import type { Suite } from "../runner/suite.ts";
import { APPLICATIONS } from "./applications.ts";
import { SETTINGS } from "./settings.ts";

/** The suites that run when none is named. */
export const DEFAULT_SUITES: readonly Suite[] = [APPLICATIONS, SETTINGS];

export const SUITES: readonly Suite[] = [...DEFAULT_SUITES];
