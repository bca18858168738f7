/** Functions on texts, as compiled code calls them. */

import { announceText, Table } from "../lua/mod.ts";
import { bail } from "./bail.ts";
import {
  type FindRest,
  isInteger,
  type LibraryFunctions,
  written,
} from "./names.ts";

export function textFunctions(rest: FindRest): LibraryFunctions {
  const [sub, byte, gsub] = ["string.sub", "string.byte", "string.gsub"].map(
    rest,
  );
  return {
    "string.gsub": written({
      run: (...args) => {
        const replacement = args[2];
        // The interpreter would call its `__index`, which may be a compiled function.
        return replacement instanceof Table && replacement.metatable !== null
          ? bail("replacements with a metatable")
          : gsub(...args);
      },
      isSingle: false,
      callsBack: true,
    }),
    "string.len": written({
      run: (text) => typeof text === "string" ? text.length : bail("no text"),
      type: "number",
    }),
    "string.sub": written({
      run: (...args) => {
        const [text, start, end] = args;
        if (
          typeof text !== "string" || !isInteger(start) || start <= 0 ||
          (end !== undefined && (!isInteger(end) || end < 0))
        ) return sub(...args);
        announceText(text);
        return text.slice(
          start - 1,
          end === undefined ? undefined : Math.max(end, start - 1),
        );
      },
      type: "string",
    }),
    "string.byte": written({
      run: (...args) => {
        const [text, at = 1] = args;
        if (
          args.length > 2 || typeof text !== "string" ||
          !isInteger(at) || at <= 0 || at > text.length
        ) return byte(...args);
        announceText(text);
        return text.charCodeAt(at - 1);
      },
      isSingle: false,
    }),
  };
}
