/** A definition, query or expression is refused. The message is the error for the client. */
export class SearchError extends Error {
  override readonly name = "SearchError";
}
