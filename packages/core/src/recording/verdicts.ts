import type { Experiment, PropertyReport } from '../experiments/index.ts'
import { propertiesOf } from '../experiments/verdict/properties.ts'
import { maxOf } from '../model/index.ts'
import type { RecordedVerdict } from './recording.ts'

/** The verdicts while a run is in progress. Properties that are slow to check are checked only at the end. */
export function verdictsSoFar({ plan }: Experiment): RecordedVerdict[] {
  const begin = { atMicros: 0, events: [], moments: [] }
  const own = propertiesOf(plan).map(({ property, kind }) =>
    kind === 'safety'
      ? ({ property, ...begin, status: 'held', detail: '' } as const)
      : ({ property, ...begin, status: 'pending', detail: 'known when the run is over' } as const),
  )
  const clients = {
    'key-value': ['linearizability', 'progress'],
    proposals: ['termination'],
    store: ['progress'],
  }
  const later = clients[plan.workload as keyof typeof clients] ?? []
  return [
    ...own,
    ...later.map(
      (property) =>
        ({ property, ...begin, status: 'pending', detail: 'known when the run is over' }) as const,
    ),
  ]
}

/** The verdicts of a finished run, each with the time from which it applies. */
export function verdictsAtEnd(experiment: Experiment): RecordedVerdict[] {
  const { trace, nowMicros } = experiment.world
  const momentOf = (event: number) => trace.at(event).timeMicros
  return experiment.properties().flatMap((report) => {
    const { name: property, kind } = report
    const { status, detail, events } = outcomeOf(report)
    const moments = events.map(momentOf)
    const at = moments.length > 0 ? maxOf(moments) : nowMicros
    const before = { property, atMicros: 0, events: [], moments: [] }
    const end = { property, atMicros: at, status, detail, events, moments }
    // A safety property that holds at the end held throughout.
    if (kind === 'safety' && status === 'held') return [{ ...end, atMicros: 0 }]
    return kind === 'safety'
      ? [{ ...before, status: 'held', detail: '' } as const, end]
      : [{ ...before, status: 'pending', detail: '' } as const, end]
  })
}

function outcomeOf({ held, witness, undecided }: PropertyReport): {
  readonly status: RecordedVerdict['status']
  readonly detail: string
  readonly events: readonly number[]
} {
  if (held) return { status: 'held', detail: '', events: [] }
  if (witness) return { status: 'violated', detail: witness.message, events: witness.events }
  return { status: 'inconclusive', detail: undecided ?? '', events: [] }
}
