import type { ChainRules } from '@quorate/user-chains/declaration'
import { testAgainstSimulator } from './testing/against-simulator.ts'

/** Heights decide, so the attacker's late timestamps give its own branch easier blocks. */
const heightWithRetargeting: ChainRules = {
  difficulty: ({ difficulty, timeMs, parent }) =>
    difficulty / (1 + ((timeMs - parent.timeMs) / 10_000 - 1) / 20),
  valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + 60_000,
  head: (current, added) => (added.height > current.height ? added : current),
}

const lowestHash: ChainRules = {
  head: (current, added) =>
    (added.work - current.work || current.hash - added.hash) > 0 ? added : current,
}

testAgainstSimulator([
  ['trailing', {}, { attackTrail: 1 }, 0],
  ['stubborn mining with γ', {}, { attackLeadStubborn: 1, attackEqualFork: 1 }, 0.5],
  ['late timestamps', heightWithRetargeting, { attackTimestamps: 2 }, 0],
  ['withholding good hashes', lowestHash, { attackTieOdds: 0.5 }, 0],
])
