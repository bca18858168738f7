/** The release from which the tests of upgrades start. */

/** A built checkout of the last release. Without one, upgrades start from this release, except in CI. */
export function earlierRelease(): string | undefined {
  const checkout = Deno.env.get("AIKV_TEST_EARLIER_RELEASE") || undefined;
  if (checkout === undefined && Deno.env.get("CI") === "true") {
    throw new Error("CI needs AIKV_TEST_EARLIER_RELEASE, which .ci/run sets");
  }
  return checkout;
}
