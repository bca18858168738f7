/** A label's name and value, as byte strings. */
export type Label = readonly [name: string, value: string];
