import type { Protocol, Trigger } from '@quorate/protocol-api'

/** A trigger as help and error messages show it. */
export type TriggerDescription = Pick<Trigger, 'name' | 'what'>

/** The triggers that the simulator's own events fire. */
const hostTriggers = {
  crashed: 'A node crashes.',
  restarted: 'A node starts again after a crash.',
  decided: 'A node decides a value.',
  committed: 'A node commits an entry of the log.',
  'snapshot-installed': 'A node replaces its state with a snapshot from another node.',
  mined: 'A node finds a block.',
} as const

/** The triggers that are read from a node's state: the protocol's own, and one for each role. */
export function stateTriggersOf(protocol: Protocol): Trigger[] {
  const roles = protocol.roles.length > 1 ? protocol.roles : []
  const ofRoles = roles.map((role): Trigger => {
    const name = role === protocol.leader ? 'elected' : `became-${role}`
    const level: Trigger['level'] = (node) => protocol.roleOf(node) === role
    return { name, what: `A node takes the role ${role}.`, level }
  })
  return [...ofRoles, ...(protocol.triggers ?? [])]
}

/** The trigger that fires when a node handles a message of this kind. */
export function receivedTrigger(kind: string): string {
  return `received-${kind}`
}

/** The trigger that fires when a node writes a record of this kind, before the disk has synced it. */
export function wroteTrigger(kind: string): string {
  return `wrote-${kind}`
}

/** The triggers of a protocol, except those for each kind of message and record. */
export function namedTriggersOf(protocol: Protocol): TriggerDescription[] {
  const ofShape = {
    decision: ['decided'],
    log: ['committed', 'snapshot-installed'],
    chain: ['mined'],
    none: [],
  } as const
  const names = ['crashed', 'restarted', ...ofShape[protocol.shape]] as const
  return [
    ...names.map((name) => ({ name, what: hostTriggers[name] })),
    ...stateTriggersOf(protocol).map(({ name, what }) => ({ name, what })),
  ]
}

/** The names of the triggers for each kind of message and record. */
export function schemaTriggersOf({ node: { schema } }: Protocol): string[] {
  return [...schema.message.kinds.map(receivedTrigger), ...schema.record.kinds.map(wroteTrigger)]
}
