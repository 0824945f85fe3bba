import { Experiment, encodeTraceFile, planOf, type Scenario } from '@quorate/simulator/experiments'
import { encodeCounterexample, explore, worldOptions } from 'quorate/model-checker'
import { variantNamed } from 'quorate/protocols'

/** A counterexample, as quorate check writes it. */
export function counterexampleFile(): string {
  const name = 'raft+two-votes-in-a-term'
  const { protocol, node } = variantNamed(name)
  const world = { name: 'two candidates', nodes: 3, bounds: { timeouts: { election: 2 } } }
  const { violation } = explore(worldOptions(protocol, world, node))
  if (!violation) throw new Error('the planted bug does not show')
  return encodeCounterexample({
    ...violation,
    quorate: '0',
    protocol: name,
    world,
    steps: violation.path,
  })
}

/** A trace, as quorate run writes it. */
export function traceFile(scenario: Scenario): {
  readonly bytes: Uint8Array
  readonly hash: string
} {
  const { trace } = new Experiment(planOf(scenario), { recordTrace: true }).complete().world
  return { bytes: encodeTraceFile(scenario, trace, true), hash: trace.hash }
}

/** A read goes back to an old value, which looks like markup. */
export const historyFile = [
  { process: 0, f: 'write', value: '<img src=x>', call: 1, return: 2 },
  { process: 0, f: 'write', value: 'new', call: 3, return: 8 },
  { process: 1, f: 'read', value: 'new', call: 4, return: 5 },
  { process: 2, f: 'read', value: '<img src=x>', call: 6, return: 7 },
]
  .map((operation) => JSON.stringify(operation))
  .join('\n')
