/**
 * The host's side of the conversion of a large value to pages (asm/tier/conversion.ts).
 * The cron does the work. Commands that name the value wait, and have it done sooner.
 */

import { runSlices } from "../../base/work.ts";
import type { Services } from "../../framework/services.ts";
import { until } from "../../framework/wait.ts";
import type { AdmissionRule } from "./admission_rule.ts";
import { mayHaveKeys, someKey } from "./queued_commands.ts";

/** Keeps the admission rule of conversions in step with the core. */
export class Conversion {
  readonly rule: AdmissionRule = {
    name: "conversion of a large value",
    phase: "reads",
    isInForce: () => this.#isDue,
    concerns: mayHaveKeys,
    load: (client, entry) => {
      const { core } = this.#services;
      return someKey(core, client, entry, core.x.conversionHolds)
        ? until("memory", this.#finishing ??= this.#finish())
        : undefined;
    },
  };
  readonly #services: Services;
  #isDue = false;
  #finishing: Promise<void> | undefined = undefined;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Must follow the cron's demotion, which may have begun a conversion. */
  follow(): void {
    const isDue = this.#services.core.x.conversionIsDue() !== 0;
    if (isDue === this.#isDue) return;
    this.#isDue = isDue;
    this.#services.updateAdmission();
  }

  async #finish(): Promise<void> {
    const services = this.#services;
    await runSlices(
      services.clock,
      (slice) => services.afterWaitingEvents(() => services.whenSettled(slice)),
      () => services.core.x.tierConvert() !== 0,
    );
    this.#finishing = undefined;
  }
}
