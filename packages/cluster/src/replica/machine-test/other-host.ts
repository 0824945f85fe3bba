// Two copies of a machine in one process would read the same clock, time zone and locale. Real hosts do not.

/** How another host differs from this one. What is left out is the same. */
export interface OtherHost {
  readonly clock?: { readonly aheadMs: number }
  readonly 'time zone'?: string
  readonly locale?: string
}

const clock = { aheadMs: 34_567_890_123 }
/**
 * The zones are far from UTC and from each other, and their offsets are not whole hours. Turkish has its own upper
 * case of `i`, and Danish sorts capitals first.
 */
export const otherHosts: readonly OtherHost[] = [
  { clock, 'time zone': 'Pacific/Chatham', locale: 'tr-TR' },
  { clock, 'time zone': 'Pacific/Marquesas', locale: 'da-DK' },
]

type Undo = () => void

/** Runs a step as that host would. A worker thread cannot change its time zone. */
export function onHost<T>(host: OtherHost, step: () => T): T {
  const undos = [
    ...(host.clock ? [shiftClock(host.clock.aheadMs)] : []),
    ...(host['time zone'] ? [setTimeZone(host['time zone'])] : []),
    ...(host.locale ? setLocale(host.locale) : []),
  ]
  try {
    return step()
  } finally {
    for (const undo of undos) undo()
  }
}

/** Runs steps while `Date` stands still, so that two copies read the same time. */
export function withStoppedClock<T>(steps: () => T): T {
  const nowMs = Date.now()
  const undo = setClock(() => nowMs)
  try {
    return steps()
  } finally {
    undo()
  }
}

function shiftClock(aheadMs: number): Undo {
  const RealDate = Date
  return setClock(() => RealDate.now() + aheadMs)
}

function setClock(now: () => number): Undo {
  return replace(globalThis, 'Date', {
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
    construct: (target, given, Class) =>
      Reflect.construct(target, given.length > 0 ? given : [now()], Class),
  })
}

function setTimeZone(zone: string): Undo {
  const before = process.env.TZ
  process.env.TZ = zone
  return () => {
    if (before === undefined) Reflect.deleteProperty(process.env, 'TZ')
    else process.env.TZ = before
  }
}

/** The functions that use the default locale, each with the position of its argument for another. */
function localeFunctions(): (readonly [owner: object, name: string, position: number])[] {
  const classes = Object.getOwnPropertyNames(Intl).filter(
    (name) => 'supportedLocalesOf' in Reflect.get(Intl, name),
  )
  const methods = [Number, BigInt, Date, String].flatMap(({ prototype }) =>
    Object.getOwnPropertyNames(prototype)
      .filter((name) => name.startsWith('toLocale'))
      .map((name) => [prototype, name, 0] as const),
  )
  return [
    ...classes.map((name) => [Intl, name, 0] as const),
    ...methods,
    [String.prototype, 'localeCompare', 1],
  ]
}

/** The default locale of a process is fixed, so each function that would use it is given another. */
function setLocale(locale: string): Undo[] {
  return localeFunctions().map(([owner, name, position]) => {
    const withLocale = (given: unknown[]) =>
      Object.assign([...given], { [position]: given[position] ?? locale })
    return replace(owner, name, {
      apply: (target, self, given) => Reflect.apply(target, self, withLocale(given)),
      construct: (target, given) => Reflect.construct(target, withLocale(given)),
    })
  })
}

function replace(owner: object, name: string, traps: ProxyHandler<DateConstructor>): Undo {
  const real = Reflect.get(owner, name)
  Reflect.set(owner, name, new Proxy(real, traps))
  return () => void Reflect.set(owner, name, real)
}
