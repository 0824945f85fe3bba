import type { Ended, Job } from '@quorate/jobs/job'
import type { ExplorationResult, LivenessResult } from '@quorate/model-checker'
import type { LivenessCheck } from '@quorate/model-checker/liveness/liveness'
import type { SearchProgress } from '@quorate/model-checker/search/exploration'
import { byteCount, formatInteger, formatNumber, wallTime } from '@quorate/primitives/quantity'
import type { AnyNode } from '@quorate/protocol-api'

/** A search through the states of a world, in slices. */
export interface Search {
  /** Returns whether anything is left to do. */
  advance(states: number): boolean
  progress(): SearchProgress
  result(): ExplorationResult
}

/** States between two checks of the clock, the terminal and the signals. */
const statesPerSlice = 5_000
/** The remaining time is estimated from the progress of the last few seconds. */
const windowSeconds = 3

/** A function that reports the progress of a search in threads. */
export function progressReporter(world: string, job: Job): (progress: SearchProgress) => void {
  const before = job.wallSeconds
  const outlook = new Outlook()
  return (progress) => {
    outlook.note(progress)
    job.progress(() => `${world}: ${liveLine(progress, job.wallSeconds - before, outlook)}`)
  }
}

/** Searches to the end, or until the job is aborted. */
export async function runSearch(
  search: Omit<Search, 'result'>,
  name: string,
  job: Job,
): Promise<Ended> {
  const outlook = new Outlook()
  const earlierStates = search.progress().uniqueStates
  return job.inSlices(
    () => {
      const over = !search.advance(statesPerSlice)
      outlook.note(search.progress())
      return over
    },
    (seconds) => `${name}: ${liveLine(search.progress(), seconds, outlook, earlierStates)}`,
  )
}

/** Checks liveness on the states of a finished exploration. */
export async function runLiveness(
  check: Pick<LivenessCheck<AnyNode>, 'advance' | 'progress' | 'result'>,
  name: string,
  job: Job,
): Promise<Ended & { readonly result: LivenessResult }> {
  const ended = await job.inSlices(
    () => !check.advance(statesPerSlice),
    () => {
      const { visited, states } = check.progress()
      return `${name}: liveness, ${formatInteger(visited)} of ${formatInteger(states)} states`
    },
  )
  return { ...ended, result: check.result() }
}

/** @param earlierStates the states of a continued search that were found before these seconds */
function liveLine(
  now: SearchProgress,
  seconds: number,
  outlook: Outlook,
  earlierStates = 0,
): string {
  const speed = `${formatInteger(Math.round((now.uniqueStates - earlierStates) / seconds))} per second`
  const memory = byteCount(process.memoryUsage().rss)
  const parts = [
    `${formatInteger(now.uniqueStates)} states`,
    `depth ${formatInteger(now.depth)}`,
    speed,
    memory,
    `${formatInteger(now.waiting)} to expand, ${outlook.text()}`,
  ]
  return parts.join(', ')
}

interface Point {
  readonly seconds: number
  readonly found: number
  readonly expanded: number
}

/**
 * Estimates how long a search still takes, as a branching process: if each expanded state brings r new
 * ones, with r < 1, then the waiting ones lead to waiting / (1 − r) expansions in all.
 */
class Outlook {
  readonly #points: Point[] = []
  #waiting = 0

  note({ uniqueStates, waiting }: SearchProgress, seconds = performance.now() / 1000): void {
    this.#points.push({ seconds, found: uniqueStates, expanded: uniqueStates - waiting })
    this.#waiting = waiting
    const oldest = this.#points[1]
    if (oldest && oldest.seconds < seconds - windowSeconds) this.#points.shift()
  }

  /** The seconds that remain; undefined while the search still grows, or before there are enough data. */
  remainingSeconds(): number | undefined {
    const first = this.#points[0]
    const last = this.#points.at(-1)
    if (!first || !last || last.expanded === first.expanded) return undefined
    const expanded = last.expanded - first.expanded
    const ratio = (last.found - first.found) / expanded
    if (ratio >= 1) return undefined
    const perSecond = expanded / (last.seconds - first.seconds)
    return this.#waiting / (1 - ratio) / perSecond
  }

  text(): string {
    const seconds = this.remainingSeconds()
    if (seconds === undefined) return 'growing'
    return seconds < 1
      ? 'nearly done'
      : `about ${wallTime(Number(formatNumber(seconds).replaceAll(',', '')))} left`
  }
}
