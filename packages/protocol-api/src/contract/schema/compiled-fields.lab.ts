/**
 * `#compiled-fields` under the `quorate-lab` condition (see package.json). The lab generates no code, so
 * that it can be served with a Content Security Policy that forbids `eval`.
 */
export function compiledFields(): undefined {}
