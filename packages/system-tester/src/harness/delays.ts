import type { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import { type WorkDelays, workKinds } from '../messages/lockstep.ts'
import type { Timeline } from './timeline.ts'

/** `poll`: a host reads its sockets late, and finds several ready. `split`: a read ends within a write. */
export const delayKinds = [...workKinds, 'poll', 'split'] as const
export type DelayKind = (typeof delayKinds)[number]

/** The short delays that a JavaScript program meets on a healthy machine, without any fault. */
export interface Delays {
  /** How long a file operation or other work on the thread pool typically takes. */
  readonly workMicros: Micros
  /** The share of the writes to a socket that arrive in more than one part. */
  readonly splitShare: number
  /** If present, only these delays happen. Each is a kind and a node, as in `files:n0`. */
  readonly only?: readonly string[]
}

/** A part of a write, and how long after the previous part it arrives. */
export interface WritePart {
  readonly bytes: string
  readonly gapMicros: Micros
}

/** Work is at most this share of the time between two requests, so that the delays overload no correct server. */
const maxWorkShare = 0.02
const latePollShare = 0.25
/** Longer than the network's own jitter, so that requests which are sent together can be read together. */
const minPollMicros = 500
/** Now and then a process is off the processor for a long time. */
const longPoll = { share: 0.05, factor: 20 }
/** Length prefixes and delimiters are this close to the ends of a write. */
const edgeBytes = 4
/** Each node and period has its own random numbers, so a shrunk run keeps the delays that are left. */
const periodMicros = 100_000

/** @param rate requests per second */
export function drawDelays(rate: number, random: Random): Delays {
  const maxWorkMicros = Math.ceil((maxWorkShare * 1e6) / Math.max(1, rate))
  return {
    workMicros: Math.min(random.pick([100, 500, 2_000]), maxWorkMicros),
    splitShare: random.pick([0.01, 0.05, 0.25]),
  }
}

export function delayName(kind: DelayKind, node: string): string {
  return `${kind}:${node}`
}

export function parseDelayName(name: string): { kind: DelayKind; node: string } | undefined {
  const [, written, node] = /^(\w+):(n\d+)$/.exec(name) ?? []
  const kind = delayKinds.find((known) => known === written)
  return kind && node ? { kind, node } : undefined
}

/** Decides the delays of one run. */
export class DelaySchedule {
  /** The names of the delays that have happened. */
  readonly used = new Set<string>()
  readonly #delays: Delays | undefined
  readonly #timeline: Timeline
  readonly #random: Random
  readonly #streams = new Map<string, { readonly period: number; readonly random: Random }>()

  constructor(delays: Delays | undefined, timeline: Timeline, random: Random) {
    this.#delays = delays
    this.#timeline = timeline
    this.#random = random
  }

  allows(kind: DelayKind, node: string): boolean {
    return (
      this.#delays !== undefined && (this.#delays.only?.includes(delayName(kind, node)) ?? true)
    )
  }

  /** The node's adapter draws the delays of its work. */
  ofWork(node: string): WorkDelays | undefined {
    const kinds = workKinds.filter((kind) => this.allows(kind, node))
    return this.#delays && { kinds, typicalMicros: this.#delays.workMicros }
  }

  /** How long the host takes to notice an event of a socket that arrives now. This is mostly 0. */
  pollMicros(host: string): Micros {
    const random = this.#randomFor('poll', host)
    if (!this.#delays || !random?.bernoulli(latePollShare)) return 0
    this.used.add(delayName('poll', host))
    const factor = random.bernoulli(longPoll.share) ? longPoll.factor : 1
    return Math.ceil(factor * random.uniform(1, 2 * (minPollMicros + this.#delays.workMicros)))
  }

  /**
   * @param bytesOf gives the bytes of the write, one in each character
   * @returns undefined if the write arrives whole, together with the others of this instant
   */
  split(reader: string, bytesOf: () => string): WritePart[] | undefined {
    const random = this.#randomFor('split', reader)
    if (!this.#delays || !random?.bernoulli(this.#delays.splitShare)) return undefined
    this.used.add(delayName('split', reader))
    const { workMicros } = this.#delays
    const bytes = bytesOf()
    const cuts = Array.from({ length: random.pick([1, 1, 2, 3]) }, () => cutIn(bytes, random))
    const starts = [...new Set([0, ...cuts])].sort((one, other) => one - other)
    return starts.map((start, index) => ({
      bytes: bytes.slice(start, starts[index + 1]),
      gapMicros: cuts.includes(start) ? Math.ceil(random.uniform(1, 2 * workMicros)) : 0,
    }))
  }

  #randomFor(kind: DelayKind, node: string): Random | undefined {
    if (!this.allows(kind, node)) return undefined
    const name = delayName(kind, node)
    const period = Math.floor(this.#timeline.nowMicros / periodMicros)
    const latest = this.#streams.get(name)
    if (latest?.period === period) return latest.random
    const random = this.#random.split(name).split(period)
    this.#streams.set(name, { period, random })
    return random
  }
}

/** Any byte may begin a part. Parsers mostly go wrong near the ends of a write, and within a character of UTF-8. */
function cutIn(bytes: string, random: Random): number {
  const anywhere = random.below(bytes.length)
  const fromEdge = random.below(Math.min(edgeBytes, bytes.length))
  const continuation = bytes.slice(anywhere).search(/[\x80-\xbf]/)
  const inCharacter = anywhere + Math.max(0, continuation)
  return random.pick([anywhere, inCharacter, fromEdge, bytes.length - 1 - fromEdge])
}
