// The oral message algorithm OM(1) (Lamport, Shostak and Pease 1982). Node 0 is the commander, and draws its order at
// random. The other nodes are its lieutenants. A missing order counts as retreat.
//
// Model: synchronous, with reliable and authenticated channels. One general may be a traitor, that is, Byzantine.
// Theorem: with four generals, all loyal lieutenants obey the same order (IC1). If the commander is loyal, they obey the
// commander's order (IC2).
import {
  bool,
  defineProtocol,
  type Infer,
  type Invariant,
  machine,
  type NodeId,
  type ProtocolDeclaration,
  perNode,
  union,
} from 'quorate'
import { allDecide, decided, sameDecision } from '../decisions.ts'
import { roundParameters, roundsOfThreeDelays } from '../rounds.ts'

const Message = union({ order: { attack: bool }, relay: { attack: bool } })

const commander = 0

export class OralMessages extends machine({
  // `attack` is the order that the general has given or received, and in the end the order that it obeys.
  state: { attack: bool, hasRelayed: bool, relayed: perNode(bool), hasDecided: bool },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['round'],
  parameters: roundParameters,
}) {
  /** Step 1: the commander sends its order to every lieutenant. */
  start() {
    if (this.host.self !== commander) return this.waitOneRound()
    this.attack = this.host.random() < 0.5
    this.hasDecided = true
    this.broadcast({ kind: 'order', attack: this.attack })
  }

  receive(from: NodeId, { kind, attack }: Infer<typeof Message>) {
    if (this.hasDecided) return
    if (kind === 'order' && from === commander && !this.hasRelayed) this.attack = attack
    if (kind === 'relay' && from !== commander) this.relayed.set(from, attack)
  }

  timeout() {
    if (this.hasRelayed) this.obeyMajority()
    else this.relay()
  }

  /** Step 2: each lieutenant tells the others which order it has received. */
  relay() {
    this.hasRelayed = true
    for (const peer of this.otherLieutenants())
      this.host.send(peer, { kind: 'relay', attack: this.attack })
    this.waitOneRound()
  }

  /** Step 3. Without a majority, a lieutenant retreats. */
  obeyMajority() {
    const orders = [
      this.attack,
      ...this.otherLieutenants().map((peer) => this.relayed.get(peer) ?? false),
    ]
    this.attack = orders.filter((attack) => attack).length > orders.length / 2
    this.hasDecided = true
    this.host.output(decided(Number(this.attack)))
  }

  otherLieutenants() {
    return this.host.peers.filter((peer) => peer !== commander)
  }

  waitOneRound() {
    this.host.setTimer('round', this.parameters.roundMs * 1_000)
  }

  propose() {}
  apply() {}
}

const loyalCommanderIsObeyed: Invariant<OralMessages> = {
  property: 'a loyal commander is obeyed',
  broken(nodes) {
    // A commander that is Byzantine or has crashed is not among `nodes`.
    const attack = nodes.get(commander)?.attack
    if (attack === undefined) return undefined
    const [id] = [...nodes].find(([, node]) => node.hasDecided && node.attack !== attack) ?? []
    if (id === undefined) return undefined
    return { nodes: [commander, id], message: `lieutenant ${id} disobeys the commander` }
  },
}

export const declaration: ProtocolDeclaration<OralMessages> = {
  name: 'textbook-oral-messages',
  family: 'byzantine',
  shape: 'none',
  node: OralMessages,
  synchrony: 'synchronous',
  channels: 'reliable',
  roles: { general: { count: 4, crashes: 'stop', maxFaulty: 1 } },
  defaultParameters: roundsOfThreeDelays,
  invariants: [loyalCommanderIsObeyed],
  monitors: [sameDecision],
  goals: [allDecide()],
}

export default defineProtocol(declaration)
