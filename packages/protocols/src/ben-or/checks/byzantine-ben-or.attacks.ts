import type { Attack } from '@quorate/protocol-api'
import { type BenOrMessage, type Bit, countOf } from '../ben-or.ts'
import { ByzantineBenOr } from '../byzantine-ben-or.ts'

/** Equivocates: sends 0 to half of the nodes and 1 to the rest, and claims a majority for both. */
class Equivocates extends ByzantineBenOr {
  override sendToAll(message: BenOrMessage): void {
    for (const to of this.host.peers) {
      const value: Bit = to % 2 === 0 ? '0' : '1'
      this.host.send(to, { ...message, value })
    }
    this.note(this.host.self, message)
  }
}

/** Waits for the others' reports and sends the minority value, to prevent a majority. */
class Balances extends ByzantineBenOr {
  override sendToAll(message: BenOrMessage): void {
    this.note(this.host.self, message)
    const { reports } = this.arrivedIn(message.round)
    const value: Bit = countOf(reports, '1') > countOf(reports, '0') ? '0' : '1'
    for (const to of this.host.peers) this.host.send(to, { ...message, value })
  }
}

/** Reports honestly, and proposes what it did not report. */
class ClaimsAMajority extends ByzantineBenOr {
  override sendToAll(message: BenOrMessage): void {
    const opposite: Bit = this.value === '0' ? '1' : '0'
    super.sendToAll(message.kind === 'report' ? message : { ...message, value: opposite })
  }
}

export const byzantineBenOrAttacks: readonly Attack<ByzantineBenOr>[] = [
  {
    name: 'equivocates',
    what: 'reports and proposes 0 to the even nodes and 1 to the odd ones, in every round',
    node: Equivocates,
    inChaos: true,
  },
  {
    name: 'balances',
    what: 'sends the opposite of the majority’s report, so that fewer nodes see a majority',
    node: Balances,
    inChaos: true,
  },
  {
    name: 'claims-a-majority',
    what: 'proposes in every round the value that it did not report, as if a majority had reported it',
    node: ClaimsAMajority,
    inChaos: true,
  },
]
