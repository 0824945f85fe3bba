import type { Protocol } from '@quorate/protocol-api'
import { hasBlockInterval } from '@quorate/protocol-api/system-model/block-interval'

type Declaration = Pick<Protocol, 'shape' | 'family' | 'requests' | 'model' | 'monitors' | 'goals'>

interface Row {
  readonly shape: Protocol['shape'] | 'any'
  /** Only this family has the property (default: all). */
  readonly family?: Protocol['family']
  /** Only a protocol that takes this request has the property. */
  readonly request?: keyof Protocol['requests']
  /** Only a protocol that declares a sequential model has the property. */
  readonly model?: true
  readonly kind: 'safety' | 'liveness'
  readonly name: string
  /** Only simulations check it, because the few requests of a world cannot show it. */
  readonly simulatedOnly?: true
  /** The definition in the manual. */
  readonly what: string
}

/**
 * The properties that a protocol has by its declaration. Every engine takes its list from here, and the manual's
 * table is generated from it. A protocol's own properties add to them, unless a monitor or a goal `replaces` one.
 */
// biome-ignore format: a table is easier to read with one row for each property
export const standardProperties = [
  { shape: 'decision', kind: 'safety', name: 'validity', family: 'crash', request: 'propose',
    what: 'A client proposed the decided value.' },
  { shape: 'decision', kind: 'safety', name: 'agreement',
    what: 'No two decisions differ, even if a node has crashed since it decided.' },
  { shape: 'decision', kind: 'safety', name: 'integrity',
    what: 'A node decides once. After a restart it may repeat its decision.' },
  { shape: 'decision', kind: 'safety', name: 'replies match the decision', request: 'propose',
    what: 'If the result in a reply is a proposed value, it is the decided one.' },
  { shape: 'decision', kind: 'liveness', name: 'termination',
    what: 'Every correct node decides.' },
  { shape: 'log', kind: 'safety', name: 'validity',
    what: 'Every committed request was sent by a client. If a Byzantine node could make up a request, this is checked only if clients sign their requests.' },
  { shape: 'log', kind: 'safety', name: 'state-machine safety',
    what: 'No two nodes commit different entries at one index.' },
  { shape: 'log', kind: 'safety', name: 'prefix order',
    what: 'A node commits in order from index 1 without gaps, and a snapshot never takes it back.' },
  { shape: 'log', kind: 'safety', name: 'exactly once',
    what: 'A request runs at one index only, however often it is retried.' },
  { shape: 'log', kind: 'safety', name: 'linearizability', request: 'write',
    what: 'Each request seems to take effect at one moment between its call and its reply.' },
  { shape: 'log', kind: 'liveness', name: 'progress', request: 'write',
    what: 'Every request is answered.' },
  { shape: 'log', kind: 'liveness', name: 'replicas catch up', request: 'write', simulatedOnly: true,
    what: 'A replica does not stay at one index while the others go on committing.' },
  { shape: 'chain', kind: 'safety', name: 'finalised blocks agree',
    what: 'No two nodes finalise different blocks at one height.' },
  { shape: 'chain', kind: 'safety', name: 'the head extends the finalised block',
    what: 'A node finalises only blocks of its own chain, in order, and never disconnects one.' },
  { shape: 'chain', kind: 'safety', name: 'receipts are valid', request: 'submit',
    what: 'The block that a reply names contains the transaction, and is on the node’s chain or was there until a reorg. If the client waited for finality, the block is also final.' },
  { shape: 'chain', kind: 'liveness', name: 'chain growth',
    what: 'The highest chain keeps growing.' },
  { shape: 'chain', kind: 'liveness', name: 'convergence',
    what: 'Every block ends up on the chains of all nodes, or of none.' },
  { shape: 'chain', kind: 'liveness', name: 'progress', request: 'submit',
    what: 'Every transaction gets its receipt, unless the chain’s rules refuse it.' },
  { shape: 'any', kind: 'safety', name: 'linearizability', request: 'read',
    what: 'As for a log.' },
  { shape: 'any', kind: 'liveness', name: 'progress', request: 'read',
    what: 'As for a log.' },
  { shape: 'any', kind: 'safety', name: 'linearizability', model: true,
    what: 'Each request seems to take effect at one moment, with the result that the model gives.' },
  { shape: 'any', kind: 'liveness', name: 'progress', model: true,
    what: 'Every client gets results.' },
] as const satisfies readonly Row[]

export type StandardProperty = Row & (typeof standardProperties)[number]

/** The names of one kind. An engine switches on them, so a new row does not compile until the engine checks it. */
export type PropertyName<Kind extends Row['kind']> = Extract<
  StandardProperty,
  { kind: Kind }
>['name']

/** The properties that a deep reorg breaks. */
export const finality: readonly PropertyName<'safety'>[] = [
  'finalised blocks agree',
  'the head extends the finalised block',
]

/** The first row of each name that fits a declaration, including those that it replaces. */
export function standardRowsOf({
  shape,
  family,
  requests,
  model,
}: Declaration): StandardProperty[] {
  const rows = standardProperties.filter(
    (row: Row) =>
      (row.shape === shape || row.shape === 'any') &&
      (row.family ?? family) === family &&
      (!row.request || (requests[row.request] && (row.request !== 'read' || requests.write))) &&
      (!row.model || model),
  )
  return rows.filter((row) => rows.find(({ name }) => name === row.name) === row)
}

export function standardPropertiesOf(declaration: Declaration): StandardProperty[] {
  const { monitors = [], goals = [] } = declaration
  const own = [...monitors, ...goals]
  return standardRowsOf(declaration).filter(
    ({ name }) => !own.some(({ replaces }) => replaces === name),
  )
}

/** Whether the clients that send a protocol's own commands must get results, as far as its model allows. */
export function promisesResults(protocol: Declaration): boolean {
  if (!protocol.model || protocol.shape === 'chain') return false
  return standardPropertiesOf(protocol).some(({ name }) => name === 'progress')
}

/** A chain that takes transactions and promises no block interval need only grow while a transaction waits. */
export function mayGrowOnDemand(protocol: Protocol): boolean {
  return protocol.requests.submit !== undefined && !hasBlockInterval(protocol)
}

/** Why a job that exercised no standard property proves nothing, and the way forward. */
export const ifUnexercised = {
  decision:
    "no correct node ever decides: check that the protocol gets proposals and outputs 'decided'",
  log: "no correct node ever commits a request: check that the protocol gets writes and outputs 'committed'",
  chain:
    "no correct node ever adopts a block: check that the protocol makes blocks and outputs 'adopted'",
  none: "no property was exercised: a protocol of the shape 'none' needs a model, monitors, goals or invariants, and nodes that do something",
} as const
