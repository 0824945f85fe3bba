import type { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import type { FaultAction, MessageAction } from '@quorate/simulator/simulation/faults/fault'
import { isClient, type Message, typeOf } from './message.ts'
import { mayReorder, numberOf, type TestSettings } from './settings.ts'
import type { LostBecause } from './test-trace.ts'
import type { Timeline, Timer } from './timeline.ts'

interface NetworkOptions {
  readonly settings: TestSettings
  readonly timeline: Timeline
  readonly random: Random
  /** Whether a message's random numbers depend on its link and time, and not on the messages before it. */
  readonly drawsByTime: boolean
  /** The mean time that a message takes besides its latency. */
  readonly overheadMicros: Micros
  arrive(message: Message): void
  lose(message: Message, because: LostBecause): void
}

interface Link {
  readonly random: Random
  latestMicros: Micros
}

/** For `redeliver`, a node's first and latest messages of each type are kept, this many of each. */
const sampleSize = 3
/** A reordered message is delayed by up to four times its latency, or by this much if that is more. */
const minReorderingMicros = 10_000

/**
 * The network of a test. As in Maelstrom, messages from and to clients take no time, and those of services take the
 * latency. Only messages between two nodes can be cut, lost, duplicated or reordered.
 */
export class TestNetwork {
  /** The network faults that are in effect. */
  faults: readonly FaultAction[] = []
  readonly #options: NetworkOptions
  readonly #nodes: ReadonlySet<string>
  /** Each link has its own random numbers, so that a shrunk run keeps the latencies of the other links. */
  readonly #links = new Map<string, Link>()
  readonly #inFlight = new Map<Timer, Message>()
  readonly #received = new Map<string, Message[]>()
  inFlightBytes = 0
  /** How many messages between nodes were due while a network fault was in effect. */
  affected = 0

  constructor(options: NetworkOptions) {
    this.#options = options
    this.#nodes = new Set(options.settings.nodeIds)
  }

  send(message: Message): void {
    const { from, dest } = message
    if (isClient(from) || isClient(dest)) return this.#fly(message, 0)
    const link = this.#linkOf(message)
    const { timeline, settings } = this.#options
    const random = this.#randomOf(link)
    let delayMicros = this.#delayMicros(random)
    const happens = (kind: 'loss' | 'duplicate' | 'reorder') =>
      this.#isBetweenNodes(message) &&
      this.faults.some((fault) => fault.kind === kind && random.bernoulli(fault.probability))
    if (happens('loss')) return this.#options.lose(message, 'loss')
    if (happens('reorder'))
      delayMicros += Math.ceil(random.next() * Math.max(4 * delayMicros, minReorderingMicros))
    else if (!mayReorder(settings)) {
      link.latestMicros = Math.max(link.latestMicros, timeline.nowMicros + delayMicros)
      delayMicros = link.latestMicros - timeline.nowMicros
    }
    this.#fly(message, delayMicros)
    if (happens('duplicate')) this.#fly(message, 2 * delayMicros)
  }

  /** How long a segment of a connection takes. */
  delayOfSegment(from: string, dest: string): Micros {
    if (from === dest) return this.#options.overheadMicros
    return this.#delayMicros(this.#randomOf(this.#linkOf({ from, dest })))
  }

  /** Why a segment that is due now does not arrive, if it does not. */
  obstacleToSegment(from: string, dest: string): LostBecause | undefined {
    if (from === dest || this.faults.length === 0) return undefined
    this.affected += 1
    if (this.faults.some((fault) => isCutBy(fault, numberOf(from), numberOf(dest)))) return 'cut'
    const random = this.#randomOf(this.#linkOf({ from, dest }))
    const isLost = this.faults.some(
      (fault) => fault.kind === 'loss' && random.bernoulli(fault.probability),
    )
    return isLost ? 'loss' : undefined
  }

  /** Loses the messages in flight between these nodes and others. */
  reset(nodes: readonly string[]): void {
    for (const [timer, message] of this.#inFlight) {
      if (
        !this.#isBetweenNodes(message) ||
        !(nodes.includes(message.from) || nodes.includes(message.dest))
      )
        continue
      this.#land(timer)
      this.#options.lose(message, 'loss')
    }
  }

  redeliver(nodes: readonly string[]): void {
    for (const messages of this.#received.values()) {
      for (const message of messages) if (nodes.includes(message.dest)) this.#fly(message, 0)
    }
  }

  /** @returns false if the message is not in flight */
  change({ kind, message: name }: MessageAction, laterMicros: Micros): boolean {
    const [timer, message] =
      [...this.#inFlight].filter(
        ([, one]) =>
          one.from === `n${name.from}` &&
          one.dest === `n${name.to}` &&
          one.sentMicros === name.sentMicros &&
          typeOf(one) === name.message,
      )[name.nth - 1] ?? []
    if (!timer || !message) return false
    if (kind !== 'repeat') this.#land(timer)
    if (kind === 'drop') this.#options.lose(message, 'loss')
    else
      this.#fly(
        message,
        kind === 'deliver' ? 0 : timer.timeMicros - this.#options.timeline.nowMicros + laterMicros,
      )
    return true
  }

  #fly(message: Message, delayMicros: Micros): void {
    const timer = this.#options.timeline.after(delayMicros, () => {
      this.#land(timer)
      if (!this.#isBetweenNodes(message)) return this.#options.arrive(message)
      if (this.faults.length > 0) this.affected += 1
      // As in Maelstrom, a partition also stops the messages that were sent before it began.
      if (
        this.faults.some((fault) => isCutBy(fault, numberOf(message.from), numberOf(message.dest)))
      )
        return this.#options.lose(message, 'cut')
      this.#keep(message)
      this.#options.arrive(message)
    })
    this.#inFlight.set(timer, message)
    this.inFlightBytes += message.line.length
  }

  #land(timer: Timer): void {
    this.#options.timeline.cancel(timer)
    this.inFlightBytes -= this.#inFlight.get(timer)?.line.length ?? 0
    this.#inFlight.delete(timer)
  }

  #keep(message: Message): void {
    const key = `${message.dest} ${typeOf(message)}`
    const sample = this.#received.get(key) ?? []
    if (sample.includes(message)) return
    if (sample.push(message) > 2 * sampleSize) sample.splice(sampleSize, 1)
    this.#received.set(key, sample)
  }

  #isBetweenNodes({ from, dest }: Message): boolean {
    return from !== dest && this.#nodes.has(from) && this.#nodes.has(dest)
  }

  #randomOf(link: Link): Random {
    const { drawsByTime, timeline } = this.#options
    return drawsByTime ? link.random.split(timeline.nowMicros) : link.random
  }

  #delayMicros(random: Random): Micros {
    let micros =
      this.#latencyMicros(random) +
      Math.round(random.uniform(0.5, 1.5) * this.#options.overheadMicros)
    for (const fault of this.faults) if (fault.kind === 'delay') micros += fault.extraMicros
    return micros
  }

  #linkOf({ from, dest }: Pick<Message, 'from' | 'dest'>): Link {
    const name = `${from}>${dest}`
    let link = this.#links.get(name)
    if (!link) {
      link = { random: this.#options.random.split(name), latestMicros: 0 }
      this.#links.set(name, link)
    }
    return link
  }

  #latencyMicros(random: Random): Micros {
    const { latencyMs, latencyDistribution } = this.#options.settings
    const meanMicros = 1_000 * latencyMs
    if (latencyDistribution === 'constant' || latencyMs === 0) return Math.round(meanMicros)
    return Math.round(
      latencyDistribution === 'uniform'
        ? random.uniform(0, 2 * meanMicros)
        : random.exponential(meanMicros),
    )
  }
}

function isCutBy(fault: FaultAction, from: number, to: number): boolean {
  switch (fault.kind) {
    case 'partition': {
      const [one, other] = [from, to].map((node) =>
        fault.groups.find((group) => group.includes(node)),
      )
      return one !== undefined && other !== undefined && one !== other
    }
    case 'cut':
      return fault.from.includes(from) && fault.to.includes(to)
    case 'isolate':
      return (
        fault.target.kind === 'nodes' &&
        fault.target.nodes.some((node) => node === from || node === to)
      )
    default:
      return false
  }
}
