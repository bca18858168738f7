import { growthTest } from "./_growth.ts";

growthTest("memory");
