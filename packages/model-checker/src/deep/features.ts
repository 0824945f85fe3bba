import { type AnyNode, maxOf, mix, type Type } from '@quorate/protocol-api'
import { PairMap } from '../node/pair-map.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { type Abstraction, Abstractions } from './abstraction.ts'
import { type Configurations, sizeOf } from './configurations.ts'
import { fieldPathsOf, NodeAbstractions } from './node-abstractions.ts'
import { delivered, envelopeOf, type Run, senderOf } from './run.ts'

/**
 * Reports the features in which the node in a slot takes part. A feature is a hash of a coarse fact about the
 * state. There must be few of them, a few hundred or thousand, or the rare ones would not stand out.
 */
export type Features = (run: Run, slot: number, report: (feature: number) => void) => void

/** One node's state: its flags, the order of its numbers, and which of its values are equal. */
export function nodeFeatures<N extends AnyNode>(nodes: NodeAbstractions<N>): Features {
  const patterns = new Patterns(true)
  return (run, slot, report) => report(patterns.of(run, nodes.at(run, slot)))
}

/** The same for two nodes together. */
export function pairFeatures<N extends AnyNode>(
  nodes: NodeAbstractions<N>,
  keepsNumbers: boolean,
): Features {
  const patterns = new Patterns(keepsNumbers)
  return (run, slot, report) => {
    const own = nodes.at(run, slot)
    for (let other = 0; other < run.locals.length; other += 1)
      if (other !== slot) report(patterns.of(run, own, nodes.at(run, other)))
  }
}

/**
 * Two nodes have configurations of which neither contains the other: by how many members they differ, and in which
 * states the nodes are. The other features treat all node ids alike, so to them these nodes seem to agree.
 */
export function configurationFeatures<N extends AnyNode>(
  configurations: Configurations<N>,
  nodes: NodeAbstractions<N>,
): Features {
  const patterns = new Patterns(true)
  return (run, slot, report) => {
    for (const [field, own] of configurations.at(run, slot).entries()) {
      for (let other = 0; other < run.locals.length; other += 1) {
        const theirs = configurations.at(run, other)[field] ?? 0
        const areMembers = (own >> slot) & (theirs >> other) & 1
        if (!areMembers || (own & ~theirs) === 0 || (theirs & ~own) === 0) continue
        const pattern = patterns.of(run, nodes.at(run, slot), nodes.at(run, other))
        report([field, ...overlapOf(own, theirs)].reduce(mix, pattern))
      }
    }
  }
}

/**
 * For two nodes whose configurations differ: by how many members they differ, and which roles the nodes have. There
 * are few such features, so the search often returns to the first change, from which a second one can start.
 */
export function membershipFeatures<N extends AnyNode>(
  configurations: Configurations<N>,
  nodes: NodeAbstractions<N>,
): Features {
  return (run, slot, report) => {
    for (const [field, own] of configurations.at(run, slot).entries()) {
      for (let other = 0; other < run.locals.length; other += 1) {
        const theirs = configurations.at(run, other)[field] ?? own
        if (own === theirs) continue
        const modes = [slot, other].map((one) => nodes.at(run, one).modes)
        report([field, ...overlapOf(own, theirs), ...modes].reduce(mix, Math.min(run.committed, 1)))
      }
    }
  }
}

/** How many nodes are only in the first set, in both, and only in the second. */
function overlapOf(own: number, theirs: number): number[] {
  return [own & ~theirs, own & theirs, theirs & ~own].map(sizeOf)
}

/** A message in flight has a higher number than its sender's state: the sender may have forgotten a promise. */
export function messageFeatures<N extends AnyNode>(
  setup: SearchSetup<N>,
  nodes: NodeAbstractions<N>,
): Features {
  const messageIn = messageAbstractions(setup)
  return (run, slot, report) => {
    const own = nodes.at(run, slot)
    let previous: Abstraction | undefined
    for (const packet of run.pending) {
      if (packet === delivered || senderOf(packet) !== slot) continue
      const message = messageIn(envelopeOf(packet))
      if (message === previous) continue
      previous = message
      const holders =
        +own.values.includes(run.decision) + 2 * +message.values.includes(run.decision)
      const context = mix(mix(own.modes, message.modes), run.decision === 0 ? -1 : holders)
      let pair = 0
      for (const number of own.numbers) {
        for (const sent of message.numbers) {
          pair += 1
          if (sent > number) report(mix(context, pair))
        }
      }
    }
  }
}

/** Abstracts the message of an envelope. Each is computed once. */
export function messageAbstractions<N extends AnyNode>({
  world,
  nodeClass,
}: SearchSetup<N>): (envelope: number) => Abstraction {
  const abstractions = new Abstractions(world.signatures, false)
  const types = [nodeClass.schema.message as Type<unknown>]
  /** By the id of the message. */
  const known: (Abstraction | undefined)[] = []
  return (envelope) => {
    const content = world.envelopes.contentOf(envelope)
    // An array with holes would be slower.
    while (known.length <= content) known.push(undefined)
    known[content] ??= abstractions.of(types, [world.envelopes.message(envelope)], -1)
    return known[content]
  }
}

/**
 * For each field on its own: how many correct nodes hold the decision there, how many hold each other value, and
 * which value has the highest number. The way to a disagreement leads through rare tallies.
 */
export function tallyFeatures<N extends AnyNode>(setup: SearchSetup<N>): Features {
  const paths = fieldPathsOf(setup.nodeClass.state.fields, mayHoldValues)
  const { world, byzantine } = setup
  const correct = world.nodes.filter((node) => !byzantine.includes(node))
  const fields = paths.map((path) => new NodeAbstractions(setup, [path], true))
  const known = new PairMap<number>()
  return (run, slot, report) => {
    if (!correct.includes(slot)) return
    for (let i = 0; i < fields.length; i += 1) {
      const field = fields[i] as NodeAbstractions<N>
      let key = mix(mix(i, run.decision), resultsOf(run))
      for (const node of correct) key = mix(key, field.at(run, node).id)
      let tally = known.get(key >> 1)
      if (tally === undefined) {
        tally =
          tallyOf(
            run.decision,
            correct.map((node) => field.at(run, node)),
          ) >> 1
        known.add(tally, key >> 1)
      }
      if (tally !== 0) report(mix(mix(tally, i), resultsOf(run)))
    }
  }
}

function mayHoldValues(type: Type<unknown>): boolean {
  const { name, present, element, keys, values, fields = {}, alternatives = {} } = type
  if (keys?.name === 'nodeId') return false
  const inner = [
    present,
    element,
    values,
    ...Object.values(fields),
    ...Object.values(alternatives).flatMap(Object.values),
  ]
  return name === 'bytes' || name === 'text' || inner.some((one) => one && mayHoldValues(one))
}

/** 0 if no node holds a value. */
function tallyOf(decision: number, parts: readonly Abstraction[]): number {
  const holders = parts.filter(({ values }) => values.length > 0)
  if (holders.length === 0) return 0
  const holding = (value: number) => holders.filter(({ values }) => values.includes(value)).length
  const others = new Set(holders.flatMap(({ values }) => values).filter((one) => one !== decision))
  const counts = [...others].map(holding).sort((left, right) => right - left)
  const numberOf = ({ numbers }: Abstraction) => numbers[0] ?? 0
  const highest = (of: readonly Abstraction[]) => maxOf(of.map(numberOf), -1)
  const lead = Math.sign(
    highest(holders.filter(({ values }) => values.includes(decision))) -
      highest(holders.filter(({ values }) => !values.includes(decision))),
  )
  return [holders.length, holding(decision), lead, ...counts.slice(0, 2)].reduce(mix, 1)
}

/** What clients have seen so far. */
function resultsOf({ decision, committed, answered }: Run): number {
  return decision === 0 ? 0 : 1 + 2 * Math.min(committed, 2) + (answered === 0 ? 0 : 1)
}

/** Reduces abstractions to their flags, the order of their numbers, and which values equal each other or the decision. */
class Patterns {
  readonly #keepsNumbers: boolean
  readonly #known = new PairMap<number>()

  constructor(keepsNumbers: boolean) {
    this.#keepsNumbers = keepsNumbers
  }

  of(run: Run, first: Abstraction, second?: Abstraction): number {
    const key = mix(mix(mix(1, run.decision), first.id), second?.id ?? -1) >> 1
    let pattern = this.#known.get(key)
    if (pattern === undefined) {
      pattern = this.#patternOf(run.decision, first, second) >> 1
      this.#known.add(pattern, key)
    }
    return mix(pattern, resultsOf(run))
  }

  #patternOf(decision: number, first: Abstraction, second: Abstraction | undefined): number {
    let hash = mix(0, first.flags)
    if (second) hash = mix(hash, second.flags)
    if (this.#keepsNumbers) {
      const numbers = first.numbers.concat(second?.numbers ?? [])
      const distinct = numbers.concat(0).filter((number, i, all) => all.indexOf(number) === i)
      for (const number of numbers) {
        let rank = 0
        for (const other of distinct) if (other < number) rank += 1
        hash = mix(hash, rank)
      }
    }
    const values = [decision].concat(first.values, second?.values ?? [])
    for (const value of values) hash = mix(hash, values.indexOf(value))
    return hash
  }
}
