import type { AnyNode, AnyNodeClass, NodeId, RequestId } from '@quorate/protocol-api'
import { durable, machine, natural, nodeId, nodeSet, option, union } from '@quorate/protocol-api'
import { finish, mix } from '@quorate/protocol-api/contract/schema/hash'

interface RandomTraits {
  readonly seed: number
  /** Nodes behave identically in the same situation, regardless of their ids. */
  readonly symmetric?: boolean
  /** Some steps throw. */
  readonly throws?: boolean
  /** A message that has no energy left may still cause one other message, so that a run may loop forever. */
  readonly forwards?: boolean
  /** A node may send a message to itself. */
  readonly sendsToSelf?: boolean
  /** The timers have different delays, and what a node does depends on its clock. */
  readonly timed?: boolean
  /** Some steps draw a random number. */
  readonly tosses?: boolean
}

const schema = {
  state: {
    phase: natural,
    kept: durable(natural),
    heard: nodeSet,
    favourite: option(nodeId),
  },
  message: union({ word: { word: natural, energy: natural } }),
  record: union({ keep: { value: natural } }),
  command: union({ go: {} }),
  timers: ['early', 'late'],
  parameters: {},
} as const

/** What a property can read of a node of a random protocol. */
export interface RandomNode extends AnyNode {
  readonly phase: number
  readonly kept: number
  readonly heard: ReadonlySet<NodeId>
  readonly favourite: NodeId | undefined
  readonly hasKept: boolean
  hasHeardFavourite(): boolean
  /** The node's clock in phase 1, and -1 in other phases. */
  timeOfPhaseOne(): number
}

const phases = 3
const words = 2
/** The energy of a start, a timer or a command: how long a chain of further messages it may cause. */
const firstEnergy = 1
const maxActions = 3

type Event = 'start' | 'timeout' | 'propose' | 'receive'
const events: readonly Event[] = ['start', 'timeout', 'propose', 'receive']

/**
 * A random protocol: what a node does in each phase, at each event, is drawn from a seed. To a host it looks
 * like any other protocol: it sends, arms and cancels timers, writes records, reports decisions, and ignores
 * many events. Its state space is finite if timeouts and crashes are bounded.
 */
export function randomProtocol(traits: RandomTraits): AnyNodeClass {
  const { seed, symmetric, throws, forwards, sendsToSelf, timed, tosses } = traits
  class Senseless extends machine(schema) {
    get hasKept(): boolean {
      return this.kept > 0
    }

    hasHeardFavourite(): boolean {
      return this.favourite !== undefined && this.heard.has(this.favourite)
    }

    timeOfPhaseOne(): number {
      return this.phase === 1 ? this.host.now() : -1
    }

    start(): void {
      this.react('start', 0, undefined, firstEnergy, undefined)
    }

    apply(record: { readonly kind: 'keep'; readonly value: number }): void {
      this.kept = record.value
    }

    timeout(timer: 'early' | 'late'): void {
      this.react('timeout', timer === 'early' ? 0 : 1, undefined, firstEnergy, undefined)
    }

    propose(_command: { readonly kind: 'go' }, request: RequestId): void {
      this.react('propose', 0, undefined, firstEnergy, request)
    }

    receive(from: NodeId, message: { readonly word: number; readonly energy: number }): void {
      const known = this.heard.has(from) ? 2 : 0
      this.react('receive', message.word + known, from, message.energy - 1, undefined)
    }

    override durable(_position: number): void {
      if (this.phase === 1) this.host.setTimer('late', 1)
    }

    react(
      event: Event,
      detail: number,
      from: NodeId | undefined,
      energy: number,
      request: RequestId | undefined,
    ): void {
      const who = symmetric ? 0 : this.host.self + 1
      const situation = [who, this.phase, this.kept, events.indexOf(event), detail]
      if (timed) situation.push(this.host.now() % 2)
      const base = situation.reduce(mix, mix(0, seed))
      let left = energy
      for (let i = 0; i < maxActions; i += 1) {
        const draw = finish(mix(base, i)) >>> 0
        left = this.act(draw % 16, draw >>> 8, from, left, request)
      }
    }

    /** Returns the energy that is left. */
    act(
      action: number,
      draw: number,
      from: NodeId | undefined,
      energy: number,
      request: RequestId | undefined,
    ): number {
      const timer = draw % 2 === 0 ? 'early' : 'late'
      switch (action) {
        case 0:
          this.phase = draw % phases
          return energy
        case 1:
        case 2:
        case 3:
          return this.say(draw, from, energy)
        case 4:
          this.host.setTimer(timer, timed && timer === 'late' ? 3 : 1)
          return energy
        case 5:
          this.host.cancelTimer(timer)
          return energy
        case 6:
          this.record({ kind: 'keep', value: draw % 2 })
          return energy
        case 7:
          this.host.output({ kind: 'decided', value: Uint8Array.of(draw % 2) })
          return energy
        case 8:
          if (throws && draw % 4 === 0) throw new RangeError(`never in phase ${this.phase}`)
          return energy
        case 9:
          if (from !== undefined) this.heard.add(from)
          return energy
        case 10:
          this.favourite = from
          return energy
        case 11:
          if (request) this.host.reply(request, { kind: 'done', result: Uint8Array.of(draw % 2) })
          return energy
        case 12:
          if (!tosses || this.host.random() < 0.5) return energy
          return this.act(draw % 8, draw >>> 3, from, energy, request)
        default:
          return energy
      }
    }

    say(draw: number, from: NodeId | undefined, energy: number): number {
      const mayForward = forwards === true && energy === -1
      if (energy < 0 && !mayForward) return energy
      const message = { kind: 'word', word: draw % words, energy: Math.max(0, energy) } as const
      const how = (draw >>> 4) % 4
      if (how === 0 && !mayForward) this.broadcast(message)
      else {
        const to = how === 1 ? from : this.favourite
        const peers = sendsToSelf ? this.host.nodes : this.host.peers
        const other = symmetric ? from : peers[(draw >>> 6) % peers.length]
        const chosen = to ?? other
        if (chosen === undefined || (chosen === this.host.self && !sendsToSelf)) return energy
        if (how === 3) this.host.sendEagerly(chosen, message)
        else this.host.send(chosen, message)
      }
      return mayForward ? -2 : energy
    }
  }
  return Senseless as unknown as AnyNodeClass
}
