import type { Experiment, PropertyReport } from '../experiments/index.ts'
import { propertiesOf } from '../experiments/properties.ts'
import { greatestOf } from '../model/index.ts'
import type { RecordedVerdict } from './recording.ts'

/** What is known of a run's properties while it goes on. Some take long to check: that is done at its end. */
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

/** What is known of a run's properties once it is over, and since when. */
export function verdictsAtEnd(experiment: Experiment): RecordedVerdict[] {
  const { trace, nowMicros } = experiment.world
  const momentOf = (event: number) => trace.at(event).timeMicros
  return experiment.properties().flatMap((report) => {
    const { name: property, kind } = report
    const { status, detail, events } = outcomeOf(report)
    const moments = events.map(momentOf)
    const at = moments.length > 0 ? greatestOf(moments) : nowMicros
    const before = { property, atMicros: 0, events: [], moments: [] }
    const end = { property, atMicros: at, status, detail, events, moments }
    // What held to the end held all the time.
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
