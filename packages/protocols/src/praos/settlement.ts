import { ln } from '@quorate/primitives/exact-math'

// How likely an attacker can still undo a block if the network has no delay: Blum, Kiayias, Moore, Quader and
// Russell, "The Combinatorics of the Longest-Chain Rule" (SODA 2020). Only slots with a leader count. Each has
// one leader, blocks arrive before the next, and the attacker decides ties. The attack is optimal only in this
// model. Two analyses assume a delay of 5 slots: CIP-0161 finds a higher risk at depth 6 against 30% of the stake,
// and the Peras report finds a lower risk at depth 30 against 20%.
//
// The reach ρ is the attacker's lead on its best branch. The margin μ is its lead on the second best of two
// branches that fork before the block. The block can be undone as long as μ ≥ 0.

/** Leads and deficits that are less likely than this are not tracked. */
const negligible = 1e-20
/** The greatest lead that is tracked, which matters only above 45% of the stake. */
const maxLead = 256

/** Yields the probability that a block can be undone after 0, 1, 2 and more slots, for a share below a half. */
function* settlementErrors(attackerShare: number): Generator<number, never> {
  const ratio = attackerShare / (1 - attackerShare)
  const reaches = Math.min(maxLead, 1 + Math.ceil(ln(negligible) / ln(ratio)))
  const gaps = 2 * reaches
  // The probability of each state, at ρ × gaps + (ρ − μ). A lead that is not tracked counts as a success.
  let states = new Float64Array(reaches * gaps)
  let untracked = 1
  for (let reach = 0; reach < reaches; reach++) {
    states[reach * gaps] = untracked * (1 - ratio)
    untracked *= ratio
  }
  for (;;) {
    let undoable = untracked
    const next = new Float64Array(states.length)
    const add = (reach: number, gap: number, probability: number) => {
      const at = reach * gaps + gap
      if (reach === reaches) untracked += probability
      else if (gap < gaps) next[at] = (next[at] as number) + probability
    }
    for (let at = 0; at < states.length; at++) {
      const probability = states[at] as number
      if (probability === 0) continue
      const gap = at % gaps
      const reach = (at - gap) / gaps
      if (gap <= reach) undoable += probability
      // The attacker's slot counts on both branches, which mining would not allow.
      add(reach + 1, gap, probability * attackerShare)
      const honest = probability * (1 - attackerShare)
      if (reach === 0) add(0, gap + 1, honest)
      // At μ = 0, the attacker lets the honest leader extend the weaker branch.
      else add(reach - 1, gap === reach ? gap - 1 : gap, honest)
    }
    states = next
    yield undoable
  }
}

export function settlementErrorAfter(slots: number, attackerShare: number): number {
  const errors = settlementErrors(attackerShare)
  for (let slot = 0; slot < slots; slot++) errors.next()
  return errors.next().value
}

/** Every confirmation is a slot with a leader. Beyond k blocks, a node undoes nothing anyway. */
export function safeDepth(attackerShare: number, maxRisk: number, k: number) {
  const errors = settlementErrors(attackerShare)
  for (let confirmations = 0; ; confirmations++) {
    const risk = errors.next().value
    if (risk < maxRisk || confirmations > k) return { confirmations, risk }
  }
}
