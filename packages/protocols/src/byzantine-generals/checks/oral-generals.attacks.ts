import type { Attack, NodeId } from '@quorate/protocol-api'
import {
  type GeneralsMessage,
  nextRelays,
  OralGenerals,
  type Order,
  opposite,
  pathsTo,
  type RelayPath,
} from '../byzantine-generals.ts'

/** A traitor that equivocates: it sends one order to half of the others, and the opposite to the rest. */
class TellsTwoOrders extends OralGenerals {
  override say(path: RelayPath, order: Order): void {
    for (const to of this.host.peers) {
      if (path.includes(to)) continue
      const sentOrder = to <= this.host.nodes.length / 2 ? order : opposite(order)
      this.host.send(to, { kind: 'oral', path, order: sentOrder })
    }
  }
}

/** The traitor of figure 1: "he said 'retreat'", when he said 'attack'. */
class RelaysOpposite extends OralGenerals {
  override say(path: RelayPath, order: Order): void {
    super.say(path, this.isCommander ? order : opposite(order))
  }
}

/** A traitor that impersonates others, and sends the opposite of what they will send. */
class Impersonates extends OralGenerals {
  override receive(from: NodeId, message: GeneralsMessage): void {
    super.receive(from, message)
    if (message.kind !== 'oral' || message.path.length >= this.lastRound) return
    for (const other of this.host.peers) {
      if (message.path.includes(other)) continue
      this.say([...message.path, other], opposite(message.order))
    }
  }
}

/**
 * Draws a new order for each message that it may send, in its own name and in others'. It never stays silent,
 * since silence counts as 'retreat'.
 */
class SendsArbitraryOrders extends OralGenerals {
  override endRound(round: number): void {
    if (this.isCommander && round === 0) this.command('retreat')
    else super.endRound(round)
  }

  override relay(round: number): void {
    super.relay(round)
    const { self, nodes } = this.host
    for (const path of pathsTo(self, nodes.length, round)) {
      for (const other of nextRelays(path, self, nodes.length))
        this.say([...path, other], 'retreat')
    }
  }

  override say(path: RelayPath, _order: Order): void {
    for (const to of this.host.peers) {
      if (path.includes(to)) continue
      const order: Order = this.host.random() < 0.5 ? 'retreat' : 'attack'
      this.host.send(to, { kind: 'oral', path, order })
    }
  }
}

export const oralAttacks: readonly Attack<OralGenerals>[] = [
  {
    name: 'equivocates',
    what: 'sends the order to the first half of the generals, and the opposite to the others (figure 2)',
    node: TellsTwoOrders,
    inChaos: true,
  },
  {
    name: 'relays-opposite',
    what: 'relays the opposite of what it received (figure 1)',
    node: RelaysOpposite,
    inChaos: true,
  },
  {
    name: 'impersonates',
    what: 'impersonates other generals, which violates A2',
    node: Impersonates,
    inChaos: true,
  },
  {
    name: 'arbitrary-orders',
    what: 'sends random orders; under the model checker this covers every behaviour of a traitor',
    node: SendsArbitraryOrders,
    inChaos: false,
  },
]
