/**
 * What of a transaction a signature covers: its last byte. `all`, `none` or `single` say which outputs;
 * `anyoneCanPay`, added to one of them, leaves the other inputs out.
 */
export const hashType = {
  /** Only in taproot, where the byte is left out: the same as `all`. */
  default: 0,
  all: 1,
  none: 2,
  single: 3,
  anyoneCanPay: 0x80,
} as const

/** The outputs that a signature of before taproot covers: what is neither `none` nor `single` is `all`. */
export function outputsCovered(type: number): 'all' | 'none' | 'single' {
  const outputs = type & 0x1f
  return outputs === hashType.none ? 'none' : outputs === hashType.single ? 'single' : 'all'
}

export function coversOneInput(type: number): boolean {
  return (type & hashType.anyoneCanPay) !== 0
}
