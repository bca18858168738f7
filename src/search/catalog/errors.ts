/** Turns the exceptions of search into error replies. */

import { FieldError } from "../../types/fields.ts";
import { SearchError } from "../model/errors.ts";

/** Whether an error's message is meant for the client. */
export function isClientError(error: unknown): error is Error {
  return error instanceof SearchError || error instanceof FieldError;
}

/** Wraps a handler that throws `SearchError` or `FieldError` before it replies or changes anything. */
export function withSearchErrors<
  Call extends { readonly reply: { error(text: string): void } },
>(handler: (call: Call) => void): (call: Call) => void {
  return (call) => {
    try {
      handler(call);
    } catch (error) {
      if (!isClientError(error)) throw error;
      call.reply.error(error.message);
    }
  };
}
