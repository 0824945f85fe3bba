import type { NodeState } from '../node-state.ts'
import { define, wrapClass, wrapFunction } from '../wrapping.ts'

const perfHooks = process.getBuiltinModule('node:perf_hooks')

/** Replaces what counts from the start of the process: `performance`, its marks and measures, and the times of events. */
export function replacePerformanceTimeline(node: NodeState): void {
  const elapsedMs = (): number => {
    const { link, origin } = node
    return (link.monotonicMicros - origin.monotonicMicros) / 1000
  }
  const nowMs = (): number => {
    node.link.poll(1)
    return elapsedMs()
  }
  const prototype: object = Object.getPrototypeOf(performance)
  define(prototype, 'now', nowMs)
  Object.defineProperty(prototype, 'timeOrigin', { get: () => node.origin.wallMicros / 1000 })
  replaceMarks(prototype, nowMs)

  // Servers shed load by this figure. Computation takes no virtual time, so the event loop is always idle.
  const eventLoopUtilization = (first?: { idle: number }, second?: { idle: number }) => {
    const idle = first && second ? first.idle - second.idle : elapsedMs() - (first?.idle ?? 0)
    return { idle, active: 0, utilization: 0 }
  }
  for (const owner of [prototype, perfHooks])
    if ('eventLoopUtilization' in owner) define(owner, 'eventLoopUtilization', eventLoopUtilization)

  // Node.js constructs its own events out of reach, so an event gets its time when that is first read.
  const eventTimesMs = new WeakMap<Event, number>()
  Object.defineProperty(Event.prototype, 'timeStamp', {
    get() {
      if (!eventTimesMs.has(this)) eventTimesMs.set(this, elapsedMs())
      return eventTimesMs.get(this)
    },
  })
}

/** Gives the real functions explicit times, so that they do not read the clock. */
function replaceMarks(prototype: object, nowMs: () => number): void {
  const marksMs = new Map<string, number>()
  const mark = (real: (...args: unknown[]) => PerformanceEntry, args: unknown[]) => {
    const [name, options] = args as [unknown, { startTime?: number } | undefined]
    if (args.length === 0 || typeof (options ?? {}) !== 'object') return real(...args)
    const entry = real(name, { ...options, startTime: options?.startTime ?? nowMs() })
    marksMs.set(entry.name, entry.startTime)
    return entry
  }
  wrapFunction(prototype, 'mark', mark)
  wrapClass([globalThis, perfHooks], 'PerformanceMark', mark)
  wrapFunction(prototype, 'clearMarks', (real, [name]) => {
    real(name)
    if (name === undefined) marksMs.clear()
    else marksMs.delete(`${name as string}`)
  })

  const timeOf = (point: unknown): unknown => {
    if (point === undefined || typeof point === 'number') return point
    const name = `${point as string}`
    const timeMs = marksMs.get(name)
    if (timeMs !== undefined) return timeMs
    // The milestones of the start, such as `nodeStart`, take no virtual time.
    if (Object.hasOwn(performance.nodeTiming, name)) return 0
    throw new DOMException(`The "${name}" performance mark has not been set`, 'SyntaxError')
  }
  wrapFunction(prototype, 'measure', (real, args) => {
    const [name, from, endMark] = args
    const { start, end, duration, detail } =
      typeof from === 'string' ? { start: from } : Object(from)
    const hasBounds = typeof from === 'object' && (start !== undefined || end !== undefined)
    if (typeof name !== 'string' || (hasBounds && endMark !== undefined)) return real(...args)
    const endsByDuration = hasBounds && duration !== undefined
    return real(name, {
      start: timeOf(start),
      end: timeOf(endMark ?? end) ?? (endsByDuration ? undefined : nowMs()),
      duration: hasBounds ? duration : undefined,
      detail,
    })
  })
}
