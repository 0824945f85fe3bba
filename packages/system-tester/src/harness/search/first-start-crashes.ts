import { microsPerSecond } from '@quorate/protocol-api'
import type { StartStep } from '../crash-points.ts'
import { between, nodeFault, targetOf } from '../planned-faults.ts'
import { crashKindsOf, hostsInRoleOf, hostsToCrash } from '../role-faults.ts'
import { firstStart } from '../test-fault.ts'
import type { TestRun } from '../test-run.ts'
import { type Draft, type Draw, fixedLimitMicros } from './draft.ts'

// A service runs its migrations only once, so no later crash can leave them half done.

/** The most runs of one seed. The next seed of this kind goes on with the other steps. */
const maxRuns = 100
/** A start may take the same two steps many times, as when it fills a table. */
const maxRepeats = 4
/** A fault waits for each earlier occurrence of its step, and must remain readable. */
const maxOccurrences = 20
/** The requests only have to show what the crash has left behind. */
const requestMicros = 3 * microsPerSecond

/** One short run for each gap between two steps that a role took at its first start. The whole role crashes in that gap. */
export function firstStartDrafts(draw: Draw, first: TestRun): Draft[] {
  const { settings, turn, random } = draw
  const kinds = crashKindsOf(settings)
  const hosts = hostsToCrash(settings)
  const steps = first.crashPoints?.startSteps.filter(({ host }) => hosts.includes(host)) ?? []
  const drafts = distinctGaps(steps).flatMap((step): Draft[] => {
    const { point, host } = step
    // Just before a sync, a kill has the same effect as at the next step.
    const kind = point.isSync ? kinds.find((name) => name === 'power-loss') : kinds[0]
    const earlier = steps.slice(0, steps.indexOf(step)).filter((one) => one.point === point)
    if (!kind || earlier.length > maxOccurrences) return []
    const triggers = [
      firstStart,
      ...earlier.map(() => `after-${point.name}`),
      `before-${point.name}`,
    ]
    const waits = triggers.map((trigger) => ({ trigger, isSameNode: false }))
    const fault = {
      ...nodeFault(kind, targetOf(hostsInRoleOf(settings, host))),
      atMicros: 0,
      chain: { waits, repeats: false },
      forMicros: between(random, 200, 1_500),
    }
    return [{ faults: [fault], endMicros: Math.min(requestMicros, fixedLimitMicros(draw)) }]
  })
  const from = (turn * maxRuns) % Math.max(1, drafts.length)
  return [...drafts.slice(from), ...drafts.slice(0, from)].slice(0, maxRuns)
}

/** One step for each distinct gap between two steps. Repeated gaps and those before a sync tell least, and come last. */
function distinctGaps(steps: readonly StartStep[]): StartStep[] {
  const previous = new Map<string, string>()
  const counts = new Map<string, number>()
  const gaps = new Map<string, { readonly step: StartStep; readonly count: number }>()
  for (const step of steps) {
    const { host, point, isReady } = step
    const before = previous.get(host)
    previous.set(host, point.name)
    // Before its first send, a host has changed nothing. But it has created a file before it writes to it.
    if (before === undefined && !point.isFile) continue
    const gap = `${before} ${point.name}`
    const count = (counts.get(`${host} ${gap}`) ?? 0) + 1
    counts.set(`${host} ${gap}`, count)
    // What a ready host repeats is a heartbeat or a poll.
    if (count <= (isReady ? 1 : maxRepeats) && !gaps.has(`${gap} ${count}`))
      gaps.set(`${gap} ${count}`, { step, count })
  }
  return [...gaps.values()]
    .sort(
      (one, other) =>
        one.count - other.count || Number(one.step.point.isSync) - Number(other.step.point.isSync),
    )
    .map(({ step }) => step)
}
