import type { AnyNodeClass, Invariant, NodeId } from '@quorate/protocol-api'
import type { ExploreOptions, Sometimes } from '../setup/options.ts'
import type { Envelope } from '../world/history.ts'
import { AbdRegister } from './abd-register.ts'
import { PaxosRegister } from './paxos-register.ts'
import type { RegisterMessage } from './register-client.ts'
import { registerHistory } from './register-history.ts'
import { SingleCopyRegister } from './single-copy-register.ts'
import { TwoPhaseCommit } from './two-phase-commit.ts'

/** A numeric parameter of a reference model. */
interface ModelParameter {
  readonly what: string
  readonly defaultValue: number
  readonly minimum: number
  readonly maximum: number
}

/** A model with independently known state counts, which a correct model checker must reproduce. */
export interface ReferenceModel {
  readonly name: string
  readonly title: string
  /** A one-sentence description. */
  readonly what: string
  /** The source of the state counts. */
  readonly source: string
  readonly parameters: { readonly [name: string]: ModelParameter }
  /** @throws RangeError for an unknown parameter, or a value that is out of range */
  options(parameters?: { readonly [name: string]: number }): ExploreOptions
  /** The known state count, or undefined if there is none. */
  expectedStates(parameters?: { readonly [name: string]: number }): number | undefined
}

interface ModelDescription extends Pick<ReferenceModel, 'name' | 'title' | 'what' | 'source'> {
  readonly parameters: { readonly [name: string]: ModelParameter }
  readonly world: (values: { readonly [name: string]: number }) => ExploreOptions
  /** Keyed by the parameter values in order, joined by commas. */
  readonly counts: { readonly [values: string]: number }
}

function model({ world, counts, ...description }: ModelDescription): ReferenceModel {
  const values = (given: { readonly [name: string]: number }) =>
    parametersOf(description.name, description.parameters, given)
  return {
    ...description,
    options: (given = {}) => world(values(given)),
    expectedStates: (given = {}) => counts[Object.values(values(given)).join()],
  }
}

function parametersOf(
  name: string,
  declared: ReferenceModel['parameters'],
  given: { readonly [name: string]: number },
): { readonly [name: string]: number } {
  for (const parameter of Object.keys(given)) {
    if (Object.hasOwn(declared, parameter)) continue
    const known = Object.keys(declared).join(', ')
    throw new RangeError(`${name}: unknown parameter '${parameter}': the parameters are ${known}`)
  }
  const entries = Object.entries(declared).map(
    ([parameter, { defaultValue, minimum, maximum }]) => {
      const value = Object.hasOwn(given, parameter) ? (given[parameter] as number) : defaultValue
      if (!(Number.isSafeInteger(value) && value >= minimum && value <= maximum)) {
        throw new RangeError(
          `${name}: ${parameter} is ${value}: it must be a whole number from ${minimum} to ${maximum}`,
        )
      }
      return [parameter, value] as const
    },
  )
  return Object.fromEntries(entries)
}

/** A parameter that counts something, from 1 to `maximum`. */
const count = (what: string, defaultValue: number, maximum: number): ModelParameter => ({
  what,
  defaultValue,
  minimum: 1,
  maximum,
})

const clients = count('clients, each of which puts, then gets', 2, 6)
const servers = (defaultValue: number) => count('servers', defaultValue, 5)

const chosen: Sometimes<never> = {
  property: 'a value is chosen',
  holds: ({ inFlight }) => inFlight.some(({ message }: Envelope) => givesValue(message)),
}

function givesValue(message: unknown): boolean {
  const { kind, ...fields } = message as RegisterMessage
  return kind === 'getOk' && (fields as { value?: string }).value !== undefined
}

function registerWorld(
  nodeClass: AnyNodeClass,
  { servers, clients }: { readonly [name: string]: number },
): ExploreOptions {
  return {
    nodeClass,
    nodes: (servers as number) + (clients as number),
    parameters: { servers: servers as number },
    invariants: [],
    history: registerHistory,
    sometimes: [chosen as Sometimes<never>],
    network: 'multiset',
    ignored: 'kept',
  }
}

const consistent: Invariant<TwoPhaseCommit> = {
  property: 'consistency',
  broken: (nodes) => {
    const inPhase = (wanted: TwoPhaseCommit['phase']): NodeId[] =>
      [...nodes].filter(([, { phase }]) => phase === wanted).map(([id]) => id)
    const [committed] = inPhase('committed')
    const [aborted] = inPhase('aborted')
    if (committed === undefined || aborted === undefined) return undefined
    const message = `node ${committed} has committed and node ${aborted} has aborted`
    return { nodes: [committed, aborted], message }
  },
}

const allEndIn = (
  property: string,
  wanted: TwoPhaseCommit['phase'],
): Sometimes<TwoPhaseCommit> => ({
  property,
  holds: ({ nodes }) => [...nodes.values()].every(({ phase }) => phase === wanted),
})

const stateright = 'Stateright, by Jonathan Nadal'

/** The reference models. None has crashes, message loss or duplication. */
export const referenceModels: readonly ReferenceModel[] = [
  model({
    name: 'paxos-register',
    title: 'Paxos register',
    what: 'A register that is written once, by single-decree Paxos among its servers.',
    source: `${stateright}: examples/paxos.rs; 3 clients by two implementations, unpublished`,
    parameters: { servers: servers(3), clients },
    world: (values) => registerWorld(PaxosRegister as AnyNodeClass, values),
    counts: { '3,2': 16_668, '3,3': 1_194_428 },
  }),
  model({
    name: 'abd-register',
    title: 'ABD register',
    what: 'A register on servers of which a minority may be silent, by Attiya, Bar-Noy and Dolev.',
    source: `${stateright}: examples/linearizable-register.rs`,
    parameters: { servers: servers(2), clients },
    world: (values) => registerWorld(AbdRegister as AnyNodeClass, values),
    counts: { '2,2': 544 },
  }),
  model({
    name: 'single-copy-register',
    title: 'Single-copy register',
    what: 'A register on one server. With several, each holds its own, and that is not linearizable.',
    source: `${stateright}: examples/single-copy-register.rs`,
    parameters: { servers: servers(1), clients },
    world: (values) => registerWorld(SingleCopyRegister as AnyNodeClass, values),
    counts: { '1,2': 93 },
  }),
  model({
    name: 'two-phase-commit',
    title: 'Two-phase commit',
    what: 'A transaction manager and its resource managers, by Gray and Lamport.',
    source: `${stateright}: examples/2pc.rs`,
    parameters: { managers: count('resource managers', 3, 12) },
    world: ({ managers }) => ({
      nodeClass: TwoPhaseCommit as AnyNodeClass,
      nodes: 1 + (managers as number),
      bounds: { timeouts: Number.POSITIVE_INFINITY },
      invariants: [consistent as Invariant],
      sometimes: [
        allEndIn('all commit', 'committed') as Sometimes<never>,
        allEndIn('all abort', 'aborted') as Sometimes<never>,
      ],
      network: 'set',
      ignored: 'kept',
    }),
    counts: { '3': 288, '5': 8_832 },
  }),
]
