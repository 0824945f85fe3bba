/** Takes the place of the core's `compiled-fields.ts`: the page makes no code, so that a strict policy may forbid it. */
export function compiledFields(): undefined {}
