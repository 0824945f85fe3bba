import type { Micros, Mutant } from '@quorate/protocol-api'
import { type Link, leadsTo, type Order, SignedGenerals, signers } from '../byzantine-generals.ts'
import { conspiracy, forger } from './generals.worlds.ts'

class StopsOneRoundEarly extends SignedGenerals {
  override get lastRound(): number {
    return this.parameters.traitors
  }
}

class TrustsSignatures extends SignedGenerals {
  override isGenuine(_order: Order, _chain: readonly Link[]): boolean {
    return true
  }
}

class ForgetsDeadline extends SignedGenerals {
  override inTime(_hands: number): boolean {
    return this.decision === undefined
  }
}

class ObeysFirstOrder extends SignedGenerals {
  override note(order: Order, chain: readonly Link[]): void {
    if (this.seen.size === 0) super.note(order, chain)
  }
}

class CountsNamesTwice extends SignedGenerals {
  override isInOrder(chain: readonly Link[]): boolean {
    return leadsTo(this.host.self, [...new Set(signers(chain))], this.host.nodes.length)
  }
}

class KeepsOrdersToItself extends SignedGenerals {
  override note(order: Order, _chain: readonly Link[]): void {
    this.seen.add(order)
  }
}

class WaitsTooLong extends SignedGenerals {
  override get roundMicros(): Micros {
    return 60 * super.roundMicros
  }
}

export const signedMutants: readonly Mutant<SignedGenerals>[] = [
  {
    name: 'rounds-too-long',
    bug: 'rounds last sixty times too long',
    breaks: ['bounded timeouts'],
    node: WaitsTooLong,
  },
  {
    name: 'one-round-fewer',
    bug: 'orders are relayed m - 1 times: SM(m - 1) against m traitors (§4)',
    breaks: ['IC1', 'agreement', 'IC2'],
    node: StopsOneRoundEarly,
  },
  {
    name: 'signatures-unchecked',
    bug: 'a lieutenant does not verify the signatures on an order (A4)',
    breaks: ['IC2', 'IC1', 'agreement'],
    node: TrustsSignatures,
    world: forger,
  },
  {
    name: 'deadline-forgotten',
    bug: 'an order is accepted after the deadline for its number of signatures (§6)',
    breaks: ['IC1', 'agreement'],
    node: ForgetsDeadline,
    // With long delays, an order may arrive too late to be relayed.
    scenario: {
      nodes: 4,
      network: 'wan',
      for: '10s',
      byzantine: ['0=reveals-too-late', '3=reveals-too-late'],
    },
    world: conspiracy('reveals-too-late'),
  },
  {
    name: 'first-order-obeyed',
    bug: 'a lieutenant obeys the first order that it sees, and ignores a second (§4)',
    breaks: ['IC1', 'agreement'],
    node: ObeysFirstOrder,
  },
  {
    name: 'signer-counted-twice',
    bug: 'two signatures by the same general count as two signers (§4)',
    breaks: ['IC1', 'agreement'],
    node: CountsNamesTwice,
    world: conspiracy('signs-many-times'),
  },
  {
    name: 'orders-not-relayed',
    bug: 'a lieutenant does not relay orders (§4, step 2)',
    breaks: ['IC1', 'agreement'],
    node: KeepsOrdersToItself,
  },
]
