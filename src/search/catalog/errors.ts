/** Turns the exceptions of search into error replies. */

import { ClientError } from "../../base/client_error.ts";

export { withClientErrors as withSearchErrors } from "../../base/client_error.ts";

/** Whether an error's message is meant for the client. */
export function isClientError(error: unknown): error is Error {
  return error instanceof ClientError;
}
