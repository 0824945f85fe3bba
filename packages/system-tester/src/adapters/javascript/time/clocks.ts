import { whenLoaded } from '../module-loading.ts'
import type { NodeState } from '../node-state.ts'
import { type Real, wrapClass, wrapFunction } from '../wrapping.ts'

const buffer = process.getBuiltinModule('node:buffer')
const os = process.getBuiltinModule('node:os')
const realNowMs = Date.now

interface ZonedDateTime {
  toPlainDateTime(): unknown
  toPlainDate(): unknown
  toPlainTime(): unknown
}

/** The globals that read the wall clock. Each context of `node:vm` has its own. */
interface WallClockGlobals {
  Date?: DateConstructor
  readonly Intl?: typeof Intl
  readonly Temporal?: {
    readonly Now: { timeZoneId(): string }
    readonly Instant: new (nanos: bigint) => { toZonedDateTimeISO(zone: unknown): ZonedDateTime }
  }
}

/** Replaces what reads the wall clock or the monotonic clock, except for `performance`. */
export function replaceClocks(node: NodeState): void {
  const monotonicMicros = (): number => {
    const { link } = node
    link.poll(1)
    return link.monotonicMicros
  }
  process.uptime = () => (monotonicMicros() - node.origin.monotonicMicros) / 1e6
  os.uptime = () => monotonicMicros() / 1e6

  const realHrtime = process.hrtime
  const bigint = (): bigint => BigInt(Math.floor(monotonicMicros())) * 1000n
  const hrtime = (since?: [number, number]): [number, number] => {
    // The real function checks the argument.
    if (since !== undefined) realHrtime(since)
    const micros = Math.floor(monotonicMicros())
    const seconds = Math.floor(micros / 1e6) - (since?.[0] ?? 0)
    const nanos = (micros % 1e6) * 1000 - (since?.[1] ?? 0)
    return nanos < 0 ? [seconds - 1, nanos + 1e9] : [seconds, nanos]
  }
  process.hrtime = Object.assign(hrtime, { bigint })

  replaceWallClock(globalThis, node)
  const nowMs = Date.now
  wrapClass([globalThis, buffer], 'File', (real, args) => {
    const [bits, name, options] = args
    if (args.length < 2 || Object(options).lastModified !== undefined) return real(...args)
    return real(bits, name, {
      type: Object(options).type,
      ...Object(options),
      lastModified: nowMs(),
    })
  })
  whenLoaded('readline/promises', () => replaceCarriageReturnTime(node))
}

export function replaceWallClock(globals: WallClockGlobals, node: NodeState): void {
  const wallMicros = (): number => {
    const { link } = node
    link.poll(1)
    return link.wallMicros
  }
  const nowMs = (): number => Math.floor(wallMicros() / 1000)
  if (globals.Date) globals.Date = virtualDate(globals.Date, nowMs)
  if (globals.Intl) replaceDefaultOfFormats(globals.Intl.DateTimeFormat.prototype, nowMs)
  if (globals.Temporal === undefined) return
  const { Now, Instant } = globals.Temporal
  const instant = () => new Instant(BigInt(Math.floor(wallMicros())) * 1000n)
  const zoned = (zone: unknown = Now.timeZoneId()) => instant().toZonedDateTimeISO(zone)
  Object.assign(Now, {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone?: unknown) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone?: unknown) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone?: unknown) => zoned(zone).toPlainTime(),
  })
}

function virtualDate(RealDate: DateConstructor, nowMs: () => number): DateConstructor {
  RealDate.now = nowMs
  const VirtualDate = new Proxy(RealDate, {
    apply: () => new RealDate(nowMs()).toString(),
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [nowMs()] : args, newTarget),
  })
  RealDate.prototype.constructor = VirtualDate
  return VirtualDate
}

/** Without an argument, a `DateTimeFormat` formats the current time. */
function replaceDefaultOfFormats(prototype: Intl.DateTimeFormat, nowMs: () => number): void {
  wrapFunction(prototype, 'formatToParts', (real, [date = nowMs()]) => real(date))
  // `format` is a getter that returns the same bound function each time.
  const realGetter = Object.getOwnPropertyDescriptor(prototype, 'format')!.get!
  const formats = new WeakMap<Real, Real>()
  Object.defineProperty(prototype, 'format', {
    get() {
      const real: Real = realGetter.call(this)
      if (!formats.has(real)) formats.set(real, (date = nowMs()) => real(date))
      return formats.get(real)
    },
  })
}

/**
 * `node:readline` takes `\r` and `\n` for one line break if they arrive within `crlfDelay`. It subtracts the time of
 * the `\r` from the real clock, so that time is shifted to make the difference virtual.
 */
function replaceCarriageReturnTime(node: NodeState): void {
  const { Interface, createInterface } = process.getBuiltinModule('node:readline/promises')
  const { Readable } = process.getBuiltinModule('node:stream')
  const sample = createInterface({ input: new Readable({ read() {} }) })
  sample.close()
  const key = Object.getOwnPropertySymbols(sample).find((one) => one.description === '_sawReturnAt')
  if (key === undefined) return
  const returnMicros = new WeakMap<object, number>()
  Object.defineProperty(Object.getPrototypeOf(Interface.prototype), key, {
    get() {
      const micros = returnMicros.get(this)
      return micros === undefined ? 0 : realNowMs() - (node.link.wallMicros - micros) / 1000
    },
    set(realMs: number) {
      if (realMs === 0) returnMicros.delete(this)
      else returnMicros.set(this, node.link.wallMicros)
    },
  })
}
