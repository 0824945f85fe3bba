import type { Micros, Mutant, NodeId } from '@quorate/protocol-api'
import { commander, OralGenerals, type Order, type RelayPath } from '../byzantine-generals.ts'
import { fiveGenerals } from './generals.worlds.ts'

class StopsOneRoundEarly extends OralGenerals {
  override get lastRound(): number {
    return this.parameters.traitors
  }
}

class BelievesCommander extends OralGenerals {
  override verdict(): Order {
    return this.heardAlong([commander])
  }
}

class BreaksTiesItsOwnWay extends OralGenerals {
  override majority(values: readonly Order[]): Order {
    const attacks = values.filter((value) => value === 'attack').length
    return 2 * attacks === values.length ? (values[0] as Order) : super.majority(values)
  }
}

class LeavesOutOwnValue extends OralGenerals {
  override majority(values: readonly Order[]): Order {
    return super.majority(values.length > 1 ? values.slice(1) : values)
  }
}

class BelievesAnySpeaker extends OralGenerals {
  override isSaidBy(_from: NodeId, _path: RelayPath): boolean {
    return true
  }
}

class CountsAttacksAlone extends OralGenerals {
  override majority(values: readonly Order[]): Order {
    return values.includes('attack') ? 'attack' : 'retreat'
  }
}

class WaitsTooLong extends OralGenerals {
  override get roundMicros(): Micros {
    return 60 * super.roundMicros
  }
}

export const oralMutants: readonly Mutant<OralGenerals>[] = [
  {
    name: 'rounds-too-long',
    bug: 'rounds last sixty times too long',
    breaks: ['bounded timeouts'],
    node: WaitsTooLong,
  },
  {
    name: 'one-round-fewer',
    bug: 'orders are relayed m - 1 times: OM(m - 1) against m traitors (§3)',
    breaks: ['IC1', 'agreement', 'IC2'],
    node: StopsOneRoundEarly,
  },
  {
    name: 'relayed-orders-ignored',
    bug: 'a lieutenant obeys the commander’s direct order, ignoring what the others relay (figure 2)',
    breaks: ['IC1', 'agreement'],
    node: BelievesCommander,
  },
  {
    name: 'tie-to-own-value',
    bug: 'without a majority, a lieutenant takes its own value instead of the default (§3)',
    breaks: ['IC1', 'IC2', 'agreement'],
    node: BreaksTiesItsOwnWay,
    // An even number of values can be tied.
    scenario: { nodes: 5 },
    world: fiveGenerals,
  },
  {
    name: 'own-value-left-out',
    bug: 'the majority omits the order received directly from the commander (§3, step 3)',
    breaks: ['IC1', 'IC2', 'agreement'],
    node: LeavesOutOwnValue,
  },
  {
    name: 'sender-unchecked',
    bug: 'a lieutenant does not check who sent a message (A2)',
    breaks: ['IC1', 'IC2', 'agreement'],
    node: BelievesAnySpeaker,
  },
  {
    name: 'one-attack-suffices',
    bug: 'one vote for attack outweighs a majority for retreat (§3, step 3)',
    breaks: ['IC1', 'IC2', 'agreement'],
    node: CountsAttacksAlone,
  },
]
