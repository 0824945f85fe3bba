import { once } from 'node:events'
import { stat } from 'node:fs'
import { setTimeout as sleep, setInterval as ticks } from 'node:timers/promises'

/** Whether a clock advances while a timer waits. A real timer may fire up to a millisecond early. */
const advances = (readMs) => async () => {
  const startMs = readMs()
  await sleep(20)
  return readMs() - startMs >= 15
}

export const deterministic = {
  'the order of callbacks after I/O': (log) =>
    new Promise((resolve) => {
      stat('.', () => {
        setTimeout(() => resolve(log.client('timeout')))
        setImmediate(() => log.client('immediate'))
        queueMicrotask(() => log.client('microtask'))
        process.nextTick(() => log.client('tick'))
      })
    }),

  async 'a timer that has fired can be refreshed'(log) {
    let fire
    const fired = () => new Promise((resolve) => (fire = resolve))
    const timer = setTimeout(() => fire(log.client('fired')), 1)
    await fired()
    timer.refresh()
    await fired()
  },

  async 'AbortSignal.timeout aborts a dependent signal'() {
    const timeout = AbortSignal.timeout(5)
    const signal = AbortSignal.any([timeout])
    await once(signal, 'abort')
    return [signal.reason.name, timeout.aborted]
  },

  'an aborted sleep': () =>
    sleep(50_000, 0, { signal: AbortSignal.timeout(1) }).catch((error) => [
      error.code,
      error.cause.name,
    ]),

  async 'an interval as an iterator'() {
    const values = []
    for await (const value of ticks(1, 'tick')) if (values.push(value) === 3) return values
  },

  'Date advances': advances(() => Date.now()),
  'performance.now advances': advances(() => performance.now()),
  'process.hrtime advances': advances(() => Number(process.hrtime.bigint()) / 1e6),
  'process.uptime advances': advances(() => 1_000 * process.uptime()),
  'performance.mark advances': advances(() => performance.mark('mark').startTime),

  'Intl formats the date that Date gives'() {
    const { format } = new Intl.DateTimeFormat('en')
    const [before, implicit, after] = [format(Date.now()), format(), format(Date.now())]
    return implicit === before || implicit === after
  },
}
