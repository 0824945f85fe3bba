import type { IncentivesReport } from 'quorate/engines'
import type { subjects } from './subjects.ts'

interface KnownAnswers {
  /** The kinds of violation. A chain without this entry is sound, and must not be blamed. */
  readonly failures?: readonly string[]
  /** The threshold for a larger share of the rewards, from a search of nine million blocks. */
  readonly threshold?: number
  /** Whether an attacker with 75% of the hash power undoes a final block (default: it does). */
  readonly undoesFinal?: boolean
}

export const knownAnswers: { readonly [name in keyof typeof subjects]: KnownAnswers } = {
  asert: { threshold: 0.25 },
  bitcoin: { failures: ['fast'], threshold: 0.335 },
  'bitcoin with BIP 54': { threshold: 0.335 },
  'cw-144': { threshold: 0.3125 },
  ethereum: { threshold: 0.2525 },
  ghost: { threshold: 0.3325 },
  heaviest: { threshold: 0.33 },
  'per-block': { threshold: 0.2525 },
  dgw: { failures: ['fast'] },
  'dgw-24': { failures: ['fast'] },
  eda: { failures: ['fast'] },
  growing: {},
  horizen: {},
  litecoin: { failures: ['fast'] },
  lwma: { threshold: 0.255 },
  'lwma-2018': { failures: ['fast', 'slow'] },
  mess: { undoesFinal: false },
  monero: { failures: ['fast'] },
  longest: { failures: ['fast'] },
  testnet3: { failures: ['fast'], undoesFinal: false },
  testnet4: {},
  zcash: {},
}

/** A report's answers, in the same form. */
export function answersIn({ violations, unconfirmed, payments }: IncentivesReport) {
  const failures = [
    ...new Set([...violations, ...unconfirmed].map(({ failure }) => failure)),
  ].sort()
  return { failures, undoesFinal: (payments?.attackers.at(-1)?.final?.low ?? 0) > 0.5 }
}
