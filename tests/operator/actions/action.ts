import type { Load } from "../load.ts";
import type { Site } from "../site.ts";

/** One thing that an operator does. It begins with a healthy deployment, and updates the model. */
export type Action = () => Promise<void> | void;

/** Makes the actions of one subject for a run, leaving out those that its deployment lacks. */
export type Subject = (site: Site, load: Load) => Record<string, Action>;
