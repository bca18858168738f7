import { ClientError } from "../../base/client_error.ts";

/** A definition, query or expression is refused. The message is the error for the client. */
export class SearchError extends ClientError {
  override readonly name = "SearchError";
}
