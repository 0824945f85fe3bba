import { type Attack, coalitionOf, type NodeId, stakesOf } from '@quorate/protocol-api'
import { Snowball, type SnowballMessage } from '../snowball.ts'
import { Block, type Message } from '../snowman.messages.ts'
import { Snowman } from '../snowman.ts'

/** The attackers count the correct nodes' colours at most once in this time. */
const censusMicros = 1_000

/** Always votes for the colour that fewer correct nodes prefer, to undo any imbalance. It polls nobody. */
class Balances extends Snowball {
  override receive(from: NodeId, { kind, poll }: SnowballMessage): void {
    if (kind === 'query') this.host.send(from, { kind: 'answer', poll, colour: this.minority() })
  }

  override propose(): void {}

  private minority(): 'red' | 'blue' {
    const { memory, members, observe } = coalitionOf<SnowballMessage, Snowball>(this.host)
    const census = memory.get('census') as { untilMicros: number; redLead: number } | undefined
    if (census && this.host.now() < census.untilMicros) return census.redLead > 0 ? 'blue' : 'red'
    const byzantine = new Set(members)
    let redLead = 0
    for (const [node, stake] of stakesOf(this.host).entries()) {
      const colour = byzantine.has(node) ? undefined : observe(node)?.preference
      if (colour) redLead += colour === 'red' ? stake : -stake
    }
    memory.set('census', { untilMicros: this.host.now() + censusMicros, redLead })
    return redLead > 0 ? 'blue' : 'red'
  }
}

/** Tells the even nodes red and the odd nodes blue. */
class Splits extends Snowball {
  override answerFor(asker: NodeId): 'red' | 'blue' {
    return asker % 2 === 0 ? 'red' : 'blue'
  }
}

export const snowballAttacks: readonly Attack<Snowball>[] = [
  {
    name: 'balances',
    what: 'votes for the colour that fewer correct nodes prefer, so that the split never tips (Kniep, Laval, Sliwinski and Wattenhofer 2024)',
    node: Balances,
    inChaos: false,
  },
  {
    name: 'splits',
    what: 'votes red when an even node asks, and blue when an odd one does',
    node: Splits,
    inChaos: true,
  },
]

const versions = 4

/** Sends four different blocks in its slot, and tells every node that polls it that it is right. */
class Equivocates extends Snowman {
  override proposeBlock(slot: number): void {
    const blocks = Array.from({ length: versions }, (_, i) => this.signed(slot, [Uint8Array.of(i)]))
    for (const { id, height } of blocks) this.host.output({ kind: 'mined', block: id, height })
    for (const block of blocks) this.store([block])
    for (const peer of this.host.peers)
      this.host.send(peer, { kind: 'block', block: blocks[peer % versions] as Block })
  }

  override onQuery(from: NodeId, { poll }: Message<'query'>): void {
    const preferred = coalitionOf<never, Snowman>(this.host).observe(from)?.preferred.id ?? ''
    this.host.send(from, { kind: 'chits', poll, preferred, preferredAtHeight: preferred })
  }
}

/** Proposes in every slot: as itself, in the name of the slot's proposer, or for a slot of its own that has not begun. */
class ProposesOutOfTurn extends Snowman {
  override timeout(timer: 'poll' | 'slot'): void {
    super.timeout(timer)
    const { slot } = this
    if (timer === 'poll') return
    const own = this.signed(slot % 3 === 0 ? slot + 1 : slot, [])
    const block = slot % 3 === 1 ? Block({ ...own, proposer: this.proposerOf(own.slot) }) : own
    this.broadcast({ kind: 'block', block })
  }
}

export const snowmanAttacks: readonly Attack<Snowman>[] = [
  {
    name: 'equivocates',
    what: 'proposes four blocks in one slot, and votes for whatever the node that asks prefers',
    node: Equivocates,
    inChaos: true,
  },
  {
    name: 'proposes-out-of-turn',
    what: 'proposes in slots that belong to other nodes, or that have not begun',
    node: ProposesOutOfTurn,
    inChaos: true,
  },
]
