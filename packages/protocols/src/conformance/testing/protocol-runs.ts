import { Random } from '@quorate/primitives/random'
import {
  type AnyNodeClass,
  decode,
  encode,
  type FieldObject,
  type Kinds,
  Reader,
  type Type,
  type UnionType,
  type Violation,
  Writer,
} from '@quorate/protocol-api'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import type { Passing } from '@quorate/simulator/simulation/network/transmission'
import { decodeHostile, HostileBytes, simplestOf } from './hostile-decoding.ts'
import type { Effort, ProtocolTest, SharedRuns } from './protocol-under-test.ts'
import { type ProtocolUnderTest, watchRun, withSharedRuns } from './protocol-under-test.ts'
import { mustEqual, mustHold } from './trial.ts'

/**
 * Also tests that the durable fields match the records: the run verifies it at every
 * step.
 */
function sameInEveryPassing(under: SharedRuns, { seeds, encodedSeeds }: Effort): void {
  const mustPass = (seed: number, passing: Passing, violation: Violation | undefined): void => {
    const where = `seed ${seed}, messages ${passing}`
    mustHold(violation === undefined, `${where}: ${violation?.property}: ${violation?.message}`)
  }
  for (const seed of seeds) {
    const byReference = under.verified(seed)
    mustPass(seed, 'reference', byReference.violation)
    const others: Passing[] = encodedSeeds.includes(seed) ? ['frozen', 'encoded'] : ['frozen']
    for (const passing of others) {
      // Only decoded messages are other values than in the verified run, so only they can change the fold.
      const options = { verifyFold: passing === 'encoded' }
      const { violation, trace } = new Experiment(under.plan(seed, passing), options).complete()
        .world
      mustPass(seed, passing, violation)
      mustEqual(
        `seed ${seed}: the trace with messages ${passing}`,
        trace.hash,
        byReference.traceHash,
      )
    }
  }
}

/** The test above is vacuous if the protocol never writes a record, or never crashes. */
function recordsAndCrashes(under: SharedRuns, { seeds }: Effort): void {
  const { protocol } = under
  const ever = (what: 'recorded' | 'crashed' | 'restarted'): boolean =>
    seeds.some((seed) => under.verified(seed).counts[what] > 0)
  mustHold(
    protocol.node.schema.record.kinds.length === 0 || ever('recorded'),
    'nothing was recorded',
  )
  if (protocol.crashes === 'recover') {
    mustHold(ever('restarted'), 'no node ever crashed and restarted')
  } else if (protocol.family !== 'byzantine') {
    // In a BFT protocol, a few runs may have Byzantine nodes and no crashes.
    mustHold(ever('crashed'), 'no node ever crashed')
  }
}

function repeatsBySeed(under: SharedRuns, { seeds }: Effort): void {
  const hashes = seeds.map((seed) => under.verified(seed).traceHash)
  const again = seeds.map((seed) => under.sampled(seed).traceHash)
  mustEqual('the traces of the same seeds', again, hashes)
  mustEqual('the number of different traces', new Set(hashes).size, seeds.length)
}

const sentence = /^[\p{Lu}\d][^\n]*\.$/u
const sentenceEnd = /[.!?]\s+\p{Lu}/u

function hasCaptions(under: ProtocolUnderTest, { seeds, watchedEvents }: Effort): void {
  const { protocol } = under
  const { state } = protocol.node
  let looks = 0
  for (const seed of seeds) {
    const { byzantine } = under.plan(seed, 'reference')
    watchRun(under, seed, watchedEvents, (nodes, event) => {
      const hashes = (): number[] =>
        [...nodes.values()].map((node) => state.hash(0, node as unknown as FieldObject))
      looks += 1
      const before = looks % 20 === 1 ? hashes() : undefined
      for (const [id, node] of nodes) {
        const role = protocol.roleOf(node)
        mustHold(
          protocol.roles.includes(role),
          `node ${id} is a '${role}', which is not a declared role`,
        )
        protocol.chainOf?.(node)
      }
      const told = protocol.narrate(nodes)
      const isOne = sentence.test(told) && !sentenceEnd.test(told) && told.length <= 300
      mustHold(isOne, `event ${event}: not one sentence: ${JSON.stringify(told)}`)
      // Nothing is required of Byzantine nodes.
      const correct = new Map([...nodes].filter(([id]) => !byzantine.has(id)))
      for (const { property, broken } of protocol.invariants) {
        mustHold(broken(correct) === undefined, `event ${event}: ${property} is broken`)
      }
      if (before) mustEqual(`event ${event}: states after they were inspected`, hashes(), before)
    })
  }
}

/** Hosts copy states, write them to checkpoints, and compare them. */
function hasPlainState(under: ProtocolUnderTest, { seeds, watchedEvents }: Effort): void {
  const { parameters } = under.plan(1, 'reference')
  for (const seed of seeds) {
    let looks = 0
    watchRun(under, seed, watchedEvents, (nodes, event) => {
      looks += 1
      if (looks % 20 !== 0) return
      for (const [id, node] of nodes) {
        // An attacker has a separate class, which may have more state.
        const nodeClass = node.constructor as AnyNodeClass
        const { state } = nodeClass
        const fresh = (): FieldObject =>
          new nodeClass(node.host, parameters as never) as unknown as FieldObject
        const members = ['host', 'parameters', ...state.names].sort()
        const fields = node as unknown as FieldObject
        const where = `event ${event}: node ${id}`
        mustEqual(`${where}: its fields`, Object.keys(node).sort(), members)
        const copy = fresh()
        state.copyInto(fields, copy)
        const written = fresh()
        const writer = new Writer()
        state.write(writer, fields)
        state.readInto(new Reader(writer.finish()), written)
        for (const [what, other] of Object.entries({ copy, written })) {
          const different = state.differing(fields, other).join(', ')
          mustEqual(`${where}: fields that differ in a ${what}`, different, '')
          mustEqual(`${where}: the hash of a ${what}`, state.hash(0, other), state.hash(0, fields))
        }
        const view = state.view(fields)
        mustEqual(`${where}: its view`, JSON.parse(JSON.stringify(view)), view)
      }
    })
  }
}

function sendsToKnownNodes(under: SharedRuns, { seeds }: Effort): void {
  for (const seed of seeds) {
    mustEqual('messages to an unknown node', under.sampled(seed).traffic.misdirected, 0)
  }
}

/** Extra seeds, in case those of `Effort` do not produce every kind of value. */
const moreSeeds = Array.from({ length: 12 }, (_, i) => 1_001 + i)

/**
 * Real encodings of every kind of message, record and command. A kind that no run produces gets its simplest
 * encoding.
 */
function corporaOf(under: SharedRuns, { seeds }: Effort): Map<UnionType<Kinds>, Uint8Array[]> {
  const { message, record, command } = under.protocol.node.schema
  const corpora = new Map([message, record, command].map((type) => [type, [] as Uint8Array[]]))
  const unseen = (type: UnionType<Kinds>, corpus: readonly Uint8Array[]): number[] =>
    [...type.kinds.keys()].filter((kindIndex) => !corpus.some((bytes) => bytes[0] === kindIndex))
  const add = (type: UnionType<Kinds>, corpus: Uint8Array[]): void => {
    for (const kindIndex of unseen(type, corpus)) {
      const simplest = simplestOf(type as Type<unknown>, kindIndex)
      if (simplest) corpus.push(simplest)
    }
  }
  for (const [i, seed] of [...seeds, ...moreSeeds].entries()) {
    const { messages, records, commands } = under.sampled(seed).traffic
    corpora.get(message)?.push(...messages.values())
    corpora.get(record)?.push(...records.values())
    corpora.get(command)?.push(...commands.values())
    if (i < seeds.length - 1) continue
    for (const [type, corpus] of corpora) add(type, corpus)
    if ([...corpora].every(([type, corpus]) => unseen(type, corpus).length === 0)) break
  }
  return corpora
}

function survivesHostileBytes(under: SharedRuns, effort: Effort): void {
  const random = new Random(effort.seeds[0] ?? 1).split('hostile bytes')
  const corpora = [...corporaOf(under, effort)].filter(([, corpus]) => corpus.length > 0)
  mustHold(corpora.length > 0, 'nothing was ever encoded')
  for (const [union, corpus] of corpora) {
    const type = union as Type<unknown>
    for (const bytes of corpus) {
      mustEqual('a real value, encoded again', encode(type, decode(type, bytes)), bytes)
    }
    const hostile = new HostileBytes(corpus, random)
    const accepted = new Set<number>()
    for (let i = 0; i < effort.hostileInputs / corpora.length; i += 1) {
      const bytes = hostile.next()
      if (!decodeHostile(type, bytes)) continue
      hostile.keep(bytes)
      accepted.add(bytes[0] as number)
    }
    const missed = union.kinds.filter((_, kindIndex) => !accepted.has(kindIndex))
    mustEqual('kinds of which no hostile input was accepted', missed, [])
  }
}

/** Tests of a protocol's duties towards its host, in chaos runs. */
export function runTests(under: ProtocolUnderTest, effort: Effort): ProtocolTest[] {
  const shared = withSharedRuns(under)
  const test = (name: string, run: (under: SharedRuns, effort: Effort) => void): ProtocolTest => ({
    name,
    run: () => run(shared, effort),
  })
  return [
    test(
      'derives its durable fields from its records, and runs the same by reference, frozen and encoded',
      sameInEveryPassing,
    ),
    test('writes records, crashes and restarts in these runs', recordsAndCrashes),
    test('is deterministic, and differs between seeds', repeatsBySeed),
    test('has a role and a one-sentence caption in every state', hasCaptions),
    test(
      'has a state of plain data, which can be copied, encoded, hashed and displayed',
      hasPlainState,
    ),
    test('sends only to known nodes', sendsToKnownNodes),
    test(
      'decodes hostile bytes to a DecodeError or to what encodes to the same bytes',
      survivesHostileBytes,
    ),
  ]
}
