import { type Checker, type Micros, minOf, type RequestId } from '@quorate/protocol-api'
import type { MysticetiRecord } from '@quorate/protocols/mysticeti/mysticeti.messages'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { noCosts } from '@quorate/simulator/simulation/node/costs'
import type { Reproduction, Row } from '../reproduction.ts'

/** The latency of every message. Nothing else takes time, which is how papers count delays. */
const hopMicros: Micros = 1_000
const writes = 400

/** The message delays from each request's block to its first commit, by the leader that commits the block. */
interface Delays {
  readonly own: number[]
  readonly next: number[]
  readonly later: number[]
}

function delaysOf(nodes: number): Delays {
  const delays: Delays = { own: [], next: [], later: [] }
  const proposed = new Map<string, { readonly atMicros: Micros; readonly round: number }>()
  const nameOf = ({ client, sequence }: RequestId) => `${client} ${sequence}`
  const observer: Checker = {
    property: 'message delays',
    kind: 'safety',
    violation: undefined,
    recorded(node, record: MysticetiRecord, { timeMicros }) {
      if (record.kind !== 'block' || record.block.author !== node) return
      const { requests, round } = record.block
      for (const request of requests) proposed.set(nameOf(request), { atMicros: timeMicros, round })
    },
    output(_node, output, { timeMicros }) {
      if (output.kind !== 'committed' || output.request === undefined) return
      const block = proposed.get(nameOf(output.request))
      if (block === undefined) return
      proposed.delete(nameOf(output.request))
      // An entry's term is the round of the leader that committed it.
      const group = [delays.own, delays.next][output.term - block.round] ?? delays.later
      group.push((timeMicros - block.atMicros) / hopMicros)
    },
  }
  const plan = planOf({
    protocol: 'mysticeti',
    nodes,
    seed: 1,
    network: { regions: ['one'], roundTripMs: [[(2 * hopMicros) / 1000]], jitter: 0 },
    disk: 'none',
    clients: 4 * nodes,
    reads: 0,
    until: writes,
  })
  const protocol = { ...plan.protocol, checkers: () => [observer] }
  new Experiment({ ...plan, protocol, costs: noCosts }).complete()
  return delays
}

function rowOf(name: string, theirs: number, delays: number[], why: string): Row {
  const ours = delays.sort((left, right) => left - right)[delays.length >> 1] ?? Number.NaN
  const range = `from ${minOf(delays).toFixed(1)} to ${delays.at(-1)?.toFixed(1)}`
  return {
    name,
    theirs,
    ours,
    tolerance: '0.1 of a delay',
    agrees: Math.abs(ours - theirs) < 0.1,
    runs: delays.length,
    how: `the median over the requests of one run with constant latency (${range}): ${why}`,
  }
}

const sizes = [4, 10]

const messageDelays: Reproduction = {
  name: 'mysticeti-delays',
  title: 'Mysticeti: message delays from a block to its commit',
  source:
    'Babel et al., “Mysticeti” (NDSS 2025): three for a leader’s block. The other two follow from its commit rule, with one leader per round',
  run: (_effort, progress) =>
    sizes.flatMap((nodes, done) => {
      const { own, next, later } = delaysOf(nodes)
      progress?.(done + 1, sizes.length)
      return [
        rowOf(`${nodes} nodes, a leader’s block`, 3, own, 'block, votes, certificates'),
        rowOf(`${nodes} nodes, a block that the next leader refers to`, 4, next, 'one more round'),
        rowOf(`${nodes} nodes, a block that the next leader lacked`, 5, later, 'two more rounds'),
      ]
    }),
}

export const mysticetiReproductions: readonly Reproduction[] = [messageDelays]
