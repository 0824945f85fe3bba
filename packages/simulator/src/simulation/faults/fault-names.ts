import { didYouMean } from '@quorate/primitives/nearest-name'

/** What injects faults, each with the words that name it in a message. */
const injectors = {
  simulator: 'simulated protocols (quorate run and sweep)',
  harness: 'programs (quorate test)',
  cluster: 'a cluster of real processes (quorate chaos)',
} as const

export type Injector = keyof typeof injectors

type Kinds = { readonly [injector in Injector]?: string }

/**
 * Every name that `--faults` takes, and the kind of fault that each injector draws for it. A simulated node has no
 * page cache that outlives its process, so the simulator has one kind for a crash, a kill and a power loss.
 */
export const randomFaultNames: { readonly [name: string]: Kinds } = {
  crash: { simulator: 'crash', harness: 'kill', cluster: 'kill' },
  kill: { simulator: 'crash', harness: 'kill', cluster: 'kill' },
  'power-loss': { simulator: 'crash', harness: 'power-loss' },
  pause: { simulator: 'pause', harness: 'pause', cluster: 'pause' },
  partition: { simulator: 'partition', harness: 'partition', cluster: 'cut' },
  cut: { simulator: 'cut', cluster: 'cut' },
  isolate: { simulator: 'isolate' },
  loss: { simulator: 'loss' },
  duplicate: { simulator: 'duplicate' },
  reorder: { simulator: 'reorder' },
  delay: { simulator: 'delay' },
  slow: { simulator: 'slow' },
  clock: { simulator: 'clock', harness: 'clock', cluster: 'clock' },
  'disk-slow': { simulator: 'disk-slow', harness: 'disk-slow' },
  'disk-loss': { harness: 'disk-loss', cluster: 'disk-loss' },
  reset: { harness: 'reset' },
  shutdown: { harness: 'shutdown' },
  snapshot: { harness: 'snapshot' },
  transfer: { harness: 'transfer' },
  members: { harness: 'members' },
  'kill-all': { cluster: 'kill-all' },
  restart: { cluster: 'restart' },
  burst: { cluster: 'burst' },
  'full-disk': { cluster: 'full-disk' },
  'torn-write': { cluster: 'torn-write' },
  'bit-rot': { cluster: 'bit-rot' },
  'lost-majority': { cluster: 'lost-majority' },
}

/** In place of a list of names, this asks for every kind that the command draws by default. */
export const allFaults = 'all'

export function randomFaultsOf(injector: Injector): string[] {
  return Object.keys(randomFaultNames).filter((name) => randomFaultNames[name]?.[injector])
}

/** Names those who draw a kind of fault, for a message. Undefined if it is not a name of the list. */
export function injectorsOf(name: string): string | undefined {
  if (!Object.hasOwn(randomFaultNames, name)) return undefined
  const drawing = Object.keys(randomFaultNames[name] as Kinds) as Injector[]
  return drawing.map((injector) => injectors[injector]).join(' and ')
}

/**
 * The kinds that an injector draws for a list of names, each once.
 * @param label the flag or the option, for error messages
 * @returns undefined for `all`
 * @throws RangeError that says why a name does not apply
 */
export function randomFaultKinds(
  names: readonly string[],
  injector: Injector,
  label: string,
): string[] | undefined {
  if (names.length === 1 && names[0] === allFaults) return undefined
  const kinds = names.map((name) => {
    const kind = Object.hasOwn(randomFaultNames, name) && randomFaultNames[name]?.[injector]
    if (!kind) throw new RangeError(`${label} has '${name}': ${refusal(name, injector)}`)
    return kind
  })
  return [...new Set(kinds)]
}

function refusal(name: string, injector: Injector): string {
  if (name === allFaults) return 'give it alone, or list the kinds'
  const hasTimedFaults = injector !== 'cluster'
  if (hasTimedFaults && /[:@]/.test(name))
    return 'it takes kinds of random fault, so give a fault with a target and a time as --fault'
  const own = randomFaultsOf(injector)
  const others = injectorsOf(name)
  const kinds = `the kinds are ${own.join(', ')}`
  const more = hasTimedFaults ? '; --fault has more kinds' : ''
  return others === undefined
    ? `${kinds}${more}${didYouMean(name, own)}`
    : `this kind is drawn only for ${others}. Here ${kinds}${more}`
}
