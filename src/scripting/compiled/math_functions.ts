/** Functions of the table `math`, as compiled code calls them. */

import { bail } from "./bail.ts";
import {
  type FindRest,
  type LibraryFunction,
  type LibraryFunctions,
  written,
} from "./names.ts";

/** The common functions, for arguments that are numbers. */
export function mathFunctions(rest: FindRest): LibraryFunctions {
  const [abs, ceil] = ["math.abs", "math.ceil"].map(rest);
  return {
    "math.floor": written({
      run: (value) =>
        typeof value === "number" ? Math.floor(value) : bail("no number"),
      type: "number",
    }),
    "math.abs": written({
      run: (value) => typeof value === "number" ? Math.abs(value) : abs(value),
      type: "number",
    }),
    "math.ceil": written({
      run: (value) =>
        typeof value === "number" ? Math.ceil(value) : ceil(value),
      type: "number",
    }),
    // Of equal values Lua gives the first, which `Math.max` does not for 0 and -0.
    "math.max": ofTwoNumbers(
      (first, second) => second > first ? second : first,
      rest("math.max"),
    ),
    "math.min": ofTwoNumbers(
      (first, second) => second < first ? second : first,
      rest("math.min"),
    ),
  };
}

function ofTwoNumbers(
  calculate: (first: number, second: number) => number,
  otherwise: LibraryFunction["run"],
): LibraryFunction {
  return written({
    run: (...args) => {
      const [first, second] = args;
      return args.length === 2 && typeof first === "number" &&
          typeof second === "number"
        ? calculate(first, second)
        : otherwise(...args);
    },
    type: "number",
  });
}
