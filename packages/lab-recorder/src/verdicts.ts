import { maxOf } from '@quorate/protocol-api'
import { beforeViolation } from '@quorate/protocol-api/contract/verdict'
import type { Experiment } from '@quorate/simulator/experiments'
import { standardPropertiesIn } from '@quorate/simulator/experiments/verdict/properties'
import { outcomeOf } from '@quorate/simulator/experiments/verdict/verdict'
import type { RecordedVerdict } from './recording.ts'

/** The verdicts while a run is in progress. Properties that are slow to check are checked only at the end. */
export function verdictsSoFar(experiment: Experiment): RecordedVerdict[] {
  const { plan } = experiment
  const reports = experiment.properties(false)
  const names = new Set([...reports, ...standardPropertiesIn(plan)].map(({ name }) => name))
  return [...names].map((name) => {
    const report = reports.find((one) => one.name === name && one.kind === 'safety')
    const status = report && outcomeOf(report).status
    const known = status === 'held' ? { status, detail: '' } : pending
    return { property: name, atMicros: 0, events: [], moments: [], ...known }
  })
}

const pending = { status: 'pending', detail: 'known when the run is over' } as const

/** The verdicts of a finished run, each with the time from which it applies. What was not exercised has none. */
export function verdictsAtEnd(experiment: Experiment): RecordedVerdict[] {
  const { trace, nowMicros } = experiment.world
  const momentOf = (event: number) => trace.at(event).timeMicros
  return experiment.properties().flatMap((report) => {
    const { name: property, kind } = report
    const { status, detail } = outcomeOf(report)
    if (status === 'not exercised') return []
    const events = report.witness?.events ?? []
    const moments = events.map(momentOf)
    const at = moments.length > 0 ? maxOf(moments) : nowMicros
    const before = { property, atMicros: 0, events: [], moments: [] }
    const end = { property, atMicros: at, status, detail, events, moments }
    // A safety property that holds at the end held throughout.
    if (kind === 'safety' && status === 'held') return [{ ...end, atMicros: 0 }]
    const earlier = kind === 'safety' && status === 'violated' ? beforeViolation : 'pending'
    return [{ ...before, status: earlier, detail: '' }, end]
  })
}
