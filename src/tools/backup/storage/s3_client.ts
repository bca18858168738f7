/** Configures the AWS SDK. Its own providers find whatever the settings leave open. */

import { S3Client, type S3ClientConfig } from "@aws-sdk/client-s3";
import { REGION_DEFAULT, type S3Settings } from "./storage.ts";

const CONNECT_MS_MAX = 5000;
const SILENCE_MS_MAX = 15_000;
const COMMON: S3ClientConfig = {
  forcePathStyle: true,
  // The mode `auto` would always ask the metadata service for the region.
  defaultsMode: "legacy",
  // Objects carry their own checksums, and not all services know the SDK's.
  requestChecksumCalculation: "WHEN_REQUIRED",
  responseChecksumValidation: "WHEN_REQUIRED",
  expectContinueHeader: false,
};

type Handler = S3Client["config"]["requestHandler"];

/** The SDK's HTTP client. `ca` replaces the authorities that the runtime trusts. */
function handlerOf(ca?: string): Handler {
  const requestHandler = {
    connectionTimeout: CONNECT_MS_MAX,
    socketTimeout: SILENCE_MS_MAX,
    httpsAgent: { ca },
  };
  return new S3Client({ ...COMMON, requestHandler }).config.requestHandler;
}

/**
 * Trusts `authority` for the hosts whose certificates the runtime rejects. One list of
 * both is not possible: Deno reveals its own only with all `--allow-sys` permissions.
 */
function alsoTrusting(authority: () => string): Pick<Handler, "handle"> {
  const usual = handlerOf();
  let trusted = authority();
  let own = handlerOf(trusted);
  const ownHosts = new Set<string>();
  return {
    handle: async (request, options) => {
      const host = `${request.hostname}:${request.port}`;
      try {
        if (!ownHosts.has(host)) return await usual.handle(request, options);
      } catch (error) {
        if (!/certificate/i.test(`${error}`)) throw error;
      }
      const current = authority();
      if (current !== trusted) [trusted, own] = [current, handlerOf(current)];
      const response = await own.handle(request, options);
      ownHosts.add(host);
      return response;
    },
  };
}

/** @param authority returns further CA certificates to trust (PEM), or empty */
export function clientOf(
  { endpoint, region, credentials }: S3Settings,
  authority: () => string,
): S3Client {
  let found: Promise<string> | undefined;
  // The SDK has no default region, and most other services need none.
  const findRegion = (): Promise<string> =>
    found ??= new S3Client(COMMON).config.region().catch(() => REGION_DEFAULT);
  return new S3Client({
    ...COMMON,
    endpoint,
    region: region ?? findRegion,
    credentials,
    requestHandler: authority() ? alsoTrusting(authority) : handlerOf(),
  });
}
