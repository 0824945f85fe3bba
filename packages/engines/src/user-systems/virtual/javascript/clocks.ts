import type { CurrentNode } from './node-state.ts'

const os = process.getBuiltinModule('node:os')

/** Replaces `Date`, `performance.now`, `process.hrtime`, the uptimes and `Atomics.wait`. */
export function replaceClocks(current: CurrentNode): void {
  const monotonicMicros = (): number => {
    const { link } = current()
    link.poll(1)
    return link.monotonicMicros
  }
  replaceDate(() => {
    const { link } = current()
    link.poll(1)
    return Math.floor(link.wallMicros / 1000)
  })

  const elapsedMicros = (): number => monotonicMicros() - current().origin.monotonicMicros
  performance.now = () => elapsedMicros() / 1000
  Object.defineProperty(performance, 'timeOrigin', {
    get: () => current().origin.wallMicros / 1000,
  })
  process.uptime = () => elapsedMicros() / 1e6
  os.uptime = () => monotonicMicros() / 1e6

  const bigint = (): bigint => BigInt(Math.floor(monotonicMicros())) * 1000n
  const hrtime = ([seconds, nanos]: [number, number] = [0, 0]): [number, number] => {
    const elapsed = bigint() - BigInt(seconds) * 1_000_000_000n - BigInt(nanos)
    return [Number(elapsed / 1_000_000_000n), Number(elapsed % 1_000_000_000n)]
  }
  process.hrtime = Object.assign(hrtime, { bigint })

  // With a timeout, this is how a program sleeps. Without one, Node.js 20 waits for its loader thread.
  const realWait = Atomics.wait
  const wait = (array: Int32Array, index: number, value: number, timeoutMs = Infinity) => {
    if (timeoutMs === Infinity) return realWait(array, index, value)
    if (array[index] !== value) return 'not-equal'
    current().link.sleep(Math.ceil(timeoutMs * 1000))
    return 'timed-out'
  }
  Object.assign(Atomics, { wait })
}

function replaceDate(nowMs: () => number): void {
  const RealDate = Date
  RealDate.now = nowMs
  globalThis.Date = new Proxy(RealDate, {
    apply: () => new RealDate(nowMs()).toString(),
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [nowMs()] : args, newTarget),
  })
  RealDate.prototype.constructor = Date
}
